const kafkaTransactions = require('eslint-plugin-kafka-transactions');

module.exports = [kafkaTransactions.configs.recommended, { languageOptions: { sourceType: 'commonjs' } }];

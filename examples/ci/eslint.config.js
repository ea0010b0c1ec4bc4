import kafkaTransactions from 'eslint-plugin-kafka-transactions';

export default [kafkaTransactions.configs.recommended];

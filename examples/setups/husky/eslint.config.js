import kafkaTransactions from 'eslint-plugin-kafka-transactions';
import tseslint from 'typescript-eslint';

export default [
  { files: ['**/*.{ts,tsx,cts,mts}'], languageOptions: { parser: tseslint.parser } },
  kafkaTransactions.configs.recommended,
];

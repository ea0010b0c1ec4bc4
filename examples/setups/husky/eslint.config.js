import kafkaTransactions from 'eslint-plugin-kafka-transactions';
import { defineConfig } from 'eslint/config';
import tseslint from 'typescript-eslint';

export default defineConfig([
  {
    files: ['src/**/*.{js,jsx,cjs,mjs,ts,tsx,cts,mts}'],
    extends: [kafkaTransactions.configs.recommended],
    languageOptions: { parser: tseslint.parser },
  },
]);

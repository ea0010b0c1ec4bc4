import type plugin from '../../src/index.js';

const NAME = 'eslint-plugin-kafka-transactions';

/** The built plugin, as a user imports it. */
export const importPlugin = async (): Promise<typeof plugin> =>
  ((await import(NAME)) as { default: typeof plugin }).default;

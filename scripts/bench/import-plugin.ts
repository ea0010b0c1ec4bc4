import { pathToFileURL } from 'node:url';
import type plugin from '../../src/index.ts';

const NAME = 'eslint-plugin-kafka-transactions';

/** The built plugin, as a user imports it, or that of the checkout in `build`. */
export const importPlugin = async (build?: string): Promise<typeof plugin> =>
  (
    (await import(build === undefined ? NAME : pathToFileURL(`${build}/dist/index.js`).href)) as {
      default: typeof plugin;
    }
  ).default;

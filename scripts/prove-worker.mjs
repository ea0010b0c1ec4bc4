// Checks the batches of programs that scripts/prove.mjs sends.

import { parentPort } from 'node:worker_threads';
import '@oxc-node/core/register';

/** @typedef {{ client: Parameters<typeof dialectOf>[0], lists: number[][] }} Batch */

// TypeScript can be imported once its loader is registered.
const { dialectOf } = await import('../tests/oracle/generated/dialects/index.js');
const { search } = await import('../tests/oracle/generated/search.js');

parentPort?.on('message', async (/** @type {Batch} */ { client, lists }) => {
  parentPort?.postMessage(await search(dialectOf(client), lists));
});

// Does the searches that scripts/prove.mjs asks for, one after the other.

import { parentPort } from 'node:worker_threads';
import '@oxc-node/core/register';

/** @typedef {{ client: import('../src/clients/index.js').ClientId, lists: number[][] }} Order */

// TypeScript can be imported once its loader is registered.
const { dialectOf, search } = await import('../tests/oracle/generated/search.js');

parentPort?.on('message', async (/** @type {Order} */ { client, lists }) => {
  parentPort?.postMessage(await search(dialectOf(client), lists));
});

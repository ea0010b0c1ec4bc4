// Checks the batches of programs that run.ts sends.

import { parentPort } from 'node:worker_threads';
import { dialectOf } from '../../tests/generated/oracle/generated/dialects/index.ts';
import { search } from '../../tests/generated/oracle/generated/search.ts';

interface Batch {
  readonly client: Parameters<typeof dialectOf>[0];
  readonly lists: number[][];
}

parentPort?.on('message', ({ client, lists }: Batch) => {
  void search(dialectOf(client), lists).then((tally) => parentPort?.postMessage(tally));
});

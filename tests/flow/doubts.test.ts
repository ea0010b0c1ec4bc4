import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('a loop that publishes the same records, and survives what fails behind that', () => {
  const program = (done: string): string => `${KAFKAJS}
    export async function run(beat, o) {
      for (;;) {
        await write(beat);
        try {
          await o.cleanUp();
          ${done};
        } catch (e) {
          console.warn(e);
        }
      }
    }`;

  itLeavesAlone(program, [[`await sleep(1000)`]]);
  itReports('no-replay-after-commit', program, [[`return`], [`if (o.isLast()) break`]]);
});

describe('a new producer that goes on after a commit in doubt', () => {
  const program = (test: string): string => `${KAFKAJS}
    export async function run(m, o) {
      for (let attempt = 0; ; attempt++) {
        try {
          return await write(m);
        } catch (e) {
          if (attempt > 2) throw e;
          await producer.disconnect();
          producer = make();
          if (${test}) return;
        }
      }
    }`;

  itLeavesAlone(program, [[`await library.isPublished(m)`]]);
  itReports('no-replay-after-commit', program, [[`await library.isStopping()`], [`library.isExpired(m)`]]);
});

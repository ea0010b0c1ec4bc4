import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe.each([
  ['a loop', (work: string) => `export async function flush() { for (;;) { ${work} await sleep(1); } }`],
  ['a timer', (work: string) => `export async function flush() { ${work} setTimeout(flush, 1); }`],
  [
    'a timer that another function sets',
    (work: string) =>
      `const plan = () => { setTimeout(flush, 1); }; export async function flush() { ${work} plan(); }`,
  ],
])('what %s takes of a buffer, with a new producer after a failure', (_, repeated) => {
  const program = (take: string, handler = ''): string => `${KAFKAJS}
    let buffer = [];
    export const add = (message) => buffer.push(message);
    ${repeated(`${take} try { await write(batch); } catch { ${handler} await producer.disconnect(); producer = make(); }`)}`;

  itLeavesAlone(program, [
    [`const batch = buffer; buffer = [];`],
    [`const batch = [...buffer]; buffer.length = 0;`],
    [`const batch = buffer.splice(0);`],
    [`const batch = await library.poll();`],
  ]);

  itReports('no-replay-after-commit', program, [[`const batch = [...buffer];`]]);
});

describe('a buffer in a field that a method swaps', () => {
  const program = (handler: string): string => `${KAFKAJS}
    export class Sink {
      buffer = [];
      add(message) { this.buffer.push(message); }
      async flush() { const batch = this.buffer; this.buffer = []; await write(batch); }
      async run() { while (!this.stopped) { try { await this.flush(); } catch (error) { ${handler} } } }
    }`;

  itLeavesAlone(program, [[`await producer.disconnect(); producer = make();`]]);
  itReports('require-application-recoverable-path', program, [[`console.error(error); break;`]]);
});

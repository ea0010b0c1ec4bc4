/* Callbacks, flags and limits on concurrency that a spread may override are judged as they are written. */
import { describe } from 'vitest';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../twins.js';

const SHARED = `${KAFKAJS}\nconst producer = make();`;

const handling = (defaults: string, handler: string): string => `${SHARED}
export async function add(messages, given) {
  const config = { ${defaults}, ...given };
  try { ${transaction()} }
  catch (error) { ${HERE}
    ${handler}
  }
}`;

describe('a handler', () => {
  itTellsApart('require-application-recoverable-path', [
    twins(
      'a default callback that does nothing',
      (body) => handling(`onError: (error) => { ${body} }`, 'config.onError(error);'),
      '',
      'throw error;',
    ),
    ...['config.isStrict', '!!config.isStrict', 'config.isStrict !== false'].map((test) =>
      twins(
        `a flag that is off by default, in \`${test}\``,
        (value) => handling(`isStrict: ${value}`, `console.error(error); if (${test}) throw error;`),
        'false',
        'true',
      ),
    ),
  ]);
});

describe('a limit on concurrency', () => {
  const work = `async (messages) => { try { ${transaction().replace('\n', ` ${HERE}\n`)} } catch { process.exit(1); } }`;
  const mapping = (options: string): string => `import pMap from 'p-map'; ${SHARED}
    export const addAll = (batches, given) => pMap(batches, ${work}, ${options});`;

  itTellsApart('no-concurrent-transactions', [
    twins('of p-map', mapping, '{ concurrency: 4, ...given }', '{ concurrency: 1, ...given }'),
    twins('that p-map does not get', mapping, '{}', '{ concurrency: given.limit }'),
    twins(
      'of a worker',
      (limit) => `import { Worker } from 'bullmq'; ${SHARED}
        export function start(given) {
          const { concurrency } = { concurrency: ${limit}, ...given };
          return new Worker('jobs', ${work}, { concurrency });
        }`,
      '4',
      '1',
    ),
  ]);
});

/* Callbacks, flags and limits on concurrency that a spread may override are judged as they are written. */
import { describe, expect, it } from 'vitest';
import { TestProject } from '../project/project.js';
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

describe('a default that an importer sets', () => {
  const rulesWith = (publisher: string, options: string): string[] =>
    new TestProject({
      'bus.js': publisher,
      'main.js': `import { add } from './bus.js'; await add([], ${options});`,
    }).lint('bus.js');

  it('is unknown for a callback', () => {
    const publisher = handling('onError: () => {}', 'config.onError(error);');

    expect(rulesWith(publisher, '{ onError: () => process.exit(1) }')).toEqual([]);
    expect(rulesWith(publisher, "{ topic: 'a' }")).toEqual(['require-application-recoverable-path']);
  });

  it.fails('known false report: only direct importers are read, so a wrapper hides the option', () => {
    const project = new TestProject({
      'bus.js': handling('onError: () => {}', 'config.onError(error);'),
      'relay.js': "import { add } from './bus.js'; export const relay = (given) => add([], given);",
      'main.js': "import { relay } from './relay.js'; await relay({ onError: () => process.exit(1) });",
    });

    expect(project.lint('bus.js')).toEqual([]);
  });

  const SEEDING = `${SHARED}
    export async function add(messages, given) {
      const { topics } = { topics: [], ...given };
      const tx = await producer.transaction();
      for (const topic of topics) await tx.send({ topic, messages }).catch(console.error);
      await tx.commit();
    }`;

  it('is unknown for an empty list', () => {
    expect(rulesWith(SEEDING, "{ topics: ['a'] }")).toContain('no-commit-after-failed-send');
  });

  it.fails('known miss: a loop over an empty list that no importer names is taken not to run', () => {
    expect(rulesWith(SEEDING, 'JSON.parse(process.argv[2])')).toContain('no-commit-after-failed-send');
  });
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

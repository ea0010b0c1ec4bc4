/* Callbacks, flags and limits on concurrency that a spread may override are judged as they are written. */
import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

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

describe('a default that other code sets', () => {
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

  it.each([
    ['behind a wrapper', 'await relay({ onError: () => process.exit(1) });'],
    ['in a file of settings', "import { settings } from './settings.js'; await relay(settings);"],
    ['by an assignment', 'const given = {}; given.onError = () => process.exit(1); await relay(given);'],
  ])('is unknown if it is set %s', (_, call) => {
    const project = new TestProject({
      'bus.js': handling('onError: () => {}', 'config.onError(error);'),
      'relay.js': "import { add } from './bus.js'; export const relay = (given) => add([], given);",
      'settings.js': `export const settings = { ${call.includes('settings') ? 'onError: fail' : ''} };`,
      'main.js': `import { relay } from './relay.js'; ${call}`,
    });

    expect(project.lint('bus.js')).toEqual([]);
  });

  it('is unknown if its own file sets it too', () => {
    const publisher = `${handling('onError: () => {}', 'config.onError(error);')}
      export const addOrExit = (messages) => add(messages, { onError: () => process.exit(1) });`;

    expect(rulesWith(publisher, '{}')).toEqual([]);
  });

  it('is unknown for an empty list of errors', () => {
    const publisher = handling('fatalTypes: []', 'if (config.fatalTypes.includes(error.type)) throw error;');

    expect(rulesWith(publisher, '{ fatalTypes: types }')).toEqual([]);
    expect(rulesWith(publisher, "{ topic: 'a' }")).toEqual(['require-application-recoverable-path']);
  });

  const SEEDING = `${SHARED}
    export async function add(messages, given) {
      const { topics } = { topics: [], ...given };
      const tx = await producer.transaction();
      for (const topic of topics) await tx.send({ topic, messages }).catch(console.error);
      await tx.commit();
    }`;

  it.each(["{ topics: ['a'] }", 'JSON.parse(process.argv[2])'])(
    'lets a loop over an empty list run, with the options %s',
    (options) => {
      expect(rulesWith(SEEDING, options)).toContain('no-commit-after-failed-send');
    },
  );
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

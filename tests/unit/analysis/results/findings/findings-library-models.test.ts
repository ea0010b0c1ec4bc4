/* The code of a library model has no file, so every output must place it at the user's call. */
import { describe, expect, it } from 'vitest';
import { LIBRARIES } from '../../../../../src/analysis/models/libraries/index.ts';
import { PROMISE_MODELS } from '../../../../../src/analysis/models/promises.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS } from '../../../../harness/checked.ts';
import { invoked } from '../../../../harness/invoked.ts';

/** The prefix of a model's file name: as it is, and escaped for JSON, a terminal, a URL and markup. */
const MODEL_FILE = /\0|\\u0000|\\x00|%00|&#x?0+;|\uFFFD|\u2400/;

const WORK = `async (record) => {
  const tx = await producer.transaction();
  try { await tx.send(record); await tx.commit(); } catch (error) { await tx.abort(); throw error; }
}`;

/** Passes a transaction to the function of a key such as `p-queue:().add`, and exposes the result. */
function wrapping(key: string): string {
  const [, specifier = '', name = '', members = ''] = /^(.+):(\w*)(.*)$/.exec(key) ?? [];
  return `import { ${name || 'default'} as library } from '${specifier}';
import express from 'express'; ${KAFKAJS}
const work = ${WORK};
const wrap = (fn) => library${members}(fn);
export const publish = wrap(work);
express().post('/', wrap(async (request, response, next) => { await request.turn; next(); }), wrap(work));`;
}

/** One export for each function of each model. */
const KEYS = [...LIBRARIES.map(({ exports }) => exports), PROMISE_MODELS].flatMap((exports) => [
  ...new Map(
    Object.entries(exports).flatMap(([key, name]) => (key.includes(':') ? [[name, key]] : [])),
  ).values(),
]);

const filesFor = (keys: readonly string[]): Record<string, string> =>
  Object.fromEntries(keys.map((key) => [`${key.replace(/\W/g, '-')}.js`, wrapping(key)]));

async function expectNoModelFile(args: readonly string[], { root }: TestProject): Promise<void> {
  const { code, out, err } = await invoked(args, root);

  expect(code).toBeLessThan(2);
  expect(`${out}${err}`.split('\n').filter((line) => MODEL_FILE.test(line))).toEqual([]);
}

describe('with every library model', () => {
  const files = filesFor(KEYS);

  it.each(['check -f json', 'map --json .'])('`%s` names no model as a file', async (command) => {
    await expectNoModelFile(command.split(' '), new TestProject(files));
  });

  it('`explain` names no model as a file', async () => {
    const project = new TestProject(files);

    for (const file of Object.keys(files)) await expectNoModelFile(['explain', `./${file}`], project);
  });
});

// The other formats show the places that the JSON has.
describe('with a model whose function is an entry point', () => {
  const files = filesFor(['ts-retry-promise:retryDecorator']);

  it.each([
    ...['terminal', 'concise', 'sarif', 'github', 'gitlab'].map((format) => `check -f ${format}`),
    'map .',
    'map --markdown .',
    'map --html .',
  ])('`%s` names no model as a file', async (command) => {
    await expectNoModelFile(command.split(' '), new TestProject(files));
  });

  it('ESLint reports the retry at the call of the library', () => {
    const messages = new TestProject(files).messages('ts-retry-promise-retryDecorator.js');
    const line =
      wrapping('')
        .split('\n')
        .findIndex((text) => text.startsWith('const wrap')) + 1;

    expect(JSON.stringify(messages)).not.toMatch(MODEL_FILE);
    expect(messages).toContainEqual(
      expect.objectContaining({ ruleId: 'kafka-transactions/no-futile-retry', line }),
    );
  });
});

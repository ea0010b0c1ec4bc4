/* The note on a handler that is accepted only because it calls unknown code. */
import { expect, it } from 'vitest';
import { transaction } from '../analysis/twins.js';
import { checked, KAFKAJS } from './checked.js';
import { invoked } from './invoked.js';
import { project } from './project.js';

const RULE = 'require-application-recoverable-path';

const service = (handler: string, rest = ''): string =>
  project({
    'app.js': `${KAFKAJS} await producer.connect(); import { submit, BaseError } from 'tracker';
      export async function lend(messages, context, done, res) {
        try { await publish(messages); } catch (error) {
          ${handler}
        }
      }
      class Failure extends BaseError { constructor(text) { super(text); } }
      async function publish(messages) { ${transaction()} } ${rest}`,
  });

const UPDATE = "context.status.update('failed');";
const CALLS = [
  [UPDATE, 'context.status.update', 6],
  ['submit({ error });', 'submit', 6],
  ['try { throw new Failure(error.message); } catch {}', 'BaseError', 9],
] as const;

it.each(CALLS)('names the handler and the call of `%s`, and passes', async (handler, name, line) => {
  const { code, reports, notes } = await checked(service(handler), '--error-on-unchecked');

  expect({ code, reports }).toEqual({ code: 0, reports: [] });
  expect(notes).toEqual([
    {
      kind: 'kept-producer',
      file: 'app.js',
      line: handler.includes('catch') ? 6 : 5,
      message: `This handler swallows errors that leave the producer unusable, unless \`${name}()\` at app.js:${line} handles them. The analysis does not follow that call. If it only records the failure, list it in the setting \`log\` to get a report. If it leads to an exit or a new producer, list it in \`surface\`. Pass settings with --settings.`,
    },
  ]);
});

it.each(CALLS)('lets the settings decide on `%s`', async (handler, name) => {
  expect(await checked(service(handler), '--settings', JSON.stringify({ log: [name] }))).toMatchObject({
    reports: [{ rule: RULE }],
    notes: [],
  });
  expect(await checked(service(handler), '--settings', JSON.stringify({ surface: [name] }))).toMatchObject({
    reports: [],
    notes: [],
  });
});

it.each([
  'process.exit(1);',
  'done(error);',
  'context.job.reject(error);',
  'res.status(500).json(error);',
  'return false;',
  'await producer.disconnect();',
])('has no note if the handler continues with `%s`', async (rest) => {
  expect((await checked(service(UPDATE + rest))).notes).toEqual([]);
});

it('has no note if the rule is off', async () => {
  expect((await checked(service(UPDATE), '--rule', `${RULE}: off`)).notes).toEqual([]);
});

it('counts the producer of two handlers once', async () => {
  const other = 'export const renew = async (messages) => { await publish(messages).catch(submit); };';
  const { out } = await invoked(['check', '--format', 'concise'], service(UPDATE, other));

  expect(out.match(/This handler swallows/g)).toHaveLength(2);
  expect(out).toContain('1 producer may stay unusable');
});

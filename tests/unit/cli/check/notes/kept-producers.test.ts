/* The note on a handler that is accepted only because it calls unknown code. */
import { expect, it } from 'vitest';
import { transaction } from '../../../../harness/twins.ts';
import { checked, KAFKAJS } from '../../../../harness/checked.ts';
import { invoked } from '../../../../harness/invoked.ts';
import { project } from '../../../../harness/temporary-project.ts';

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
  [UPDATE, 'context.status.update', "`context.status.update('failed')` (line 6)"],
  ['submit({ error });', 'submit', '`submit({ error })` (line 6)'],
  ['try { throw new Failure(error.message); } catch {}', 'BaseError', '`super(text)` (line 9)'],
] as const;

it.each(CALLS)('names the handler and the call of `%s`, and passes', async (handler, _name, reaction) => {
  const options = ['--error-on-unchecked', '--rule', 'no-ignored-failure: off'];
  const { code, reports, notes } = await checked(service(handler), ...options);

  expect({ code, reports }).toEqual({ code: 0, reports: [] });
  expect(notes).toEqual([
    {
      kind: 'kept-producer',
      file: 'app.js',
      line: handler.includes('catch') ? 6 : 5,
      message: `A failed commit can leave \`producer\` unusable, and no recovery was found, unless ${reaction} leads to one. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts. If a consumer calls this, always exit.`,
      recreate: 'kafkajs',
      recipe:
        'For a publisher that queues its calls and replaces its producer, run: kafka-transactions recipe publisher --client kafkajs --js',
      recipeCommand: 'kafka-transactions recipe publisher --client kafkajs --js',
    },
  ]);
});

it.each(CALLS)('lets the settings decide on `%s`', async (handler, name) => {
  expect(await checked(service(handler), '--settings', JSON.stringify({ log: [name] }))).toMatchObject({
    reports: [{ rule: RULE }],
    notes: [],
  });
  expect(await checked(service(handler), '--settings', JSON.stringify({ surface: [name] }))).toMatchObject({
    reports: handler.includes('catch {}') ? [{ rule: 'no-ignored-failure' }] : [],
    notes: [],
  });
});

it.each([
  ['process.exit(1);', 0],
  ['await producer.disconnect();', 0],
  ['done(error);', 1],
  ['context.job.reject(error);', 1],
  ['res.status(500).json(error);', 1],
  ['return false;', 1],
])('if the handler continues with `%s`, has %i notes', async (rest, count) => {
  expect((await checked(service(UPDATE + rest))).notes).toHaveLength(count);
});

it('has the note if the main rule is off, and none if the warning is', async () => {
  expect((await checked(service(UPDATE), '--rule', `${RULE}: off`)).notes).toHaveLength(1);
  expect((await checked(service(UPDATE), '--rule', 'no-unrecovered-producer: off')).notes).toEqual([]);
});

it('counts the producer of two handlers once', async () => {
  const other = 'export const renew = async (messages) => { await publish(messages).catch(submit); };';
  const { out } = await invoked(['check', '--format', 'concise'], service(UPDATE, other));

  expect(out.match(/no recovery was found/g)).toHaveLength(2);
  expect(out).toContain('1 producer may stay unusable');
});

import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { KAFKA_MODULE } from '../../../../harness/linted-project.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const rulesAfter = (call: string): unknown[] =>
  lint(
    `${KAFKA_MODULE}
    import Bluebird from 'bluebird';
    export async function publish(ids, record) {
      const tx = await producer.transaction();
      try { await ${call}; await tx.commit(); } catch (error) { await tx.abort(); throw error; }
    }`,
    'program.js',
  ).map(({ rule }) => rule);

it.each([
  'Bluebird.resolve(tx.send(record)).tap(() => {})',
  'Bluebird.resolve().delay(100)',
  'Bluebird.resolve(ids).map((id) => load(id))',
  'Bluebird.resolve(ids).each(() => tx.send(record))',
])('checks the code after %s', (call) => {
  expect(rulesAfter(call)).toContain('no-abort-after-commit');
});

// knownMiss: Bluebird's other methods have no model, so a path ends at one while an operation is pending.
it.each([
  'Bluebird.resolve(tx.send(record)).delay(5)',
  'Promise.all([tx.send(record), Bluebird.resolve().delay(5)])',
])('does not check the code after %s', (call) => {
  expect(rulesAfter(call)).toEqual([]);
});

const SHARED = `${KAFKAJS} const producer = make(); await producer.connect();`;
const SEND = "tx.send({ topic: 't', messages })";

describe('Bluebird', () => {
  const chain = (methods: string): string => `${SHARED}
    import Bluebird from 'bluebird';
    class Invalid extends Error {}
    export async function publish(messages) {
      ${transaction(`await Bluebird.resolve(${SEND})${methods}; ${HERE}`)}
    }`;
  const filtered = (filters: string): string => chain(`.catch(${filters}, () => {})`);

  itTellsApart('no-commit-after-failed-send', [
    twins('a catch in the place of tapCatch', chain, '.tap(() => {}).catch(() => {})', '.tapCatch(() => {})'),
    twins('a class that matches', filtered, 'Invalid, Error', 'Invalid, SyntaxError'),
    twins(
      'a predicate that matches',
      filtered,
      '(error) => !error.retriable',
      '(error) => error instanceof Invalid',
    ),
    twins('an object that matches', filtered, '{ retriable: false }', '{ isInvalid: true }'),
  ]);
});

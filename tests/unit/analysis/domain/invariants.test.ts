import { expect, it, onTestFinished, vi } from 'vitest';
import { analyse } from '../../../../src/analysis/index.ts';
import { newError, APPLICATION_ERROR, type ErrorRecord } from '../../../../src/analysis/domain/errors.ts';
import { assertValidState } from '../../../../src/analysis/domain/invariants.ts';
import { newSession, type Session } from '../../../../src/analysis/domain/sessions.ts';
import { State } from '../../../../src/analysis/domain/state.ts';
import { Values } from '../../../../src/analysis/domain/values.ts';
import { variantTable } from '../../../../src/analysis/domain/variants.ts';
import { KAFKA_MODULE } from '../../../harness/linted-project.ts';
import { sourceOf } from '../../../harness/source-of.ts';
import { newSite } from './new-site.ts';

const site = newSite();
const values = new Values();
const first = values.term('global', [], { name: 'first' });
const second = values.term('global', [], { name: 'second' });
const table = variantTable('kafkajs', 'send', 'promise');

const errorOf = (bit: number, mask = 1n): ErrorRecord =>
  newError(bit, first, {
    site,
    call: { site, table, producer: first, begin: undefined },
    begin: undefined,
    mask,
    payloads: [],
  });
const sessionsOf = (...producers: (typeof first)[]): Session[] =>
  producers.map((producer) => newSession('kafkajs', producer, producer));

it.each<[string, Partial<Pick<State, 'errors' | 'sessions'>>]>([
  ['an error does not have exactly one taint bit', { errors: [errorOf(0b110)] }],
  ["an error's taint bit does not match its origin", { errors: [errorOf(APPLICATION_ERROR)] }],
  ['two errors have the same taint bit', { errors: [errorOf(2), errorOf(2)] }],
  ['an error has no origin', { errors: [{ ...errorOf(2), origins: [] }] }],
  ['an origin has no variant left', { errors: [errorOf(2, 0n)] }],
  ["an origin has a variant outside its error's table", { errors: [errorOf(2, table.all + 1n)] }],
  ['the sessions are not in strict order of their producers', { sessions: sessionsOf(second, first) }],
])('a state is rejected with "%s"', (problem, parts) => {
  expect(() => {
    assertValidState(Object.assign(new State(new Map()), parts), site);
  }).toThrow(`Broken invariant at text.ts:1: ${problem}`);
});

it('the engine checks its states in the tests', () => {
  const putSession = vi.spyOn(State.prototype, 'putSession').mockImplementation(function (
    this: State,
    session,
  ) {
    this.sessions = [session, session];
  });
  onTestFinished(() => {
    putSession.mockRestore();
  });
  const source = sourceOf(`${KAFKA_MODULE}\nexport const begin = async () => await producer.transaction();`);

  expect(() => analyse(source)).toThrow('the sessions are not in strict order of their producers');
});

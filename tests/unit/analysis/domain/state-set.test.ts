import { describe, expect, it } from 'vitest';
import { DoubtReason, withDoubt } from '../../../../src/analysis/domain/doubts.ts';
import { APPLICATION_ERROR } from '../../../../src/analysis/domain/errors.ts';
import { heapObject } from '../../../../src/analysis/domain/heap.ts';
import { StateSet } from '../../../../src/analysis/domain/state-set.ts';
import { newSession, type Session } from '../../../../src/analysis/domain/sessions.ts';
import { State } from '../../../../src/analysis/domain/state.ts';
import { Values, type Value } from '../../../../src/analysis/domain/values.ts';
import { newSite } from './new-site.ts';

const values = new Values();
const site = newSite();
const producer = values.term('global', [], { name: 'producer' });

function stateWith(registers: Value[], session?: Partial<Session>): State {
  const state = new State(new Map());
  state.registers = registers;
  if (session) state.putSession({ ...newSession('kafkajs', producer, producer), ...session });
  return state;
}

/** A set in which only register 0 is live. */
function setOf(...states: State[]): StateSet {
  const set = new StateSet(values, site, [0], { withTransactionOrError: 8, otherwise: 2 });
  for (const state of states) set.add(state);
  return set;
}

const numbered = (count: number, session?: Partial<Session>): State[] =>
  Array.from({ length: count }, (_, n) => stateWith([values.constant(n)], session));

describe('StateSet', () => {
  it('joins states that differ in unknown values or dead registers', () => {
    expect(
      setOf(
        stateWith([values.term('global', [], { name: 'a' })]),
        stateWith([values.term('global', [], { name: 'b' })]),
      ).size,
    ).toBe(1);
    expect(setOf(...[1, 2].map((n) => stateWith([producer, values.constant(n)]))).size).toBe(1);
  });

  it('never joins different phases of a transaction', () => {
    expect(setOf(stateWith([], { phase: 'open' }), stateWith([], { phase: 'aborted' })).size).toBe(2);
  });

  it('keeps constants apart up to a bound, which is higher in a transaction', () => {
    expect(setOf(...numbered(20)).size).toBe(2);
    expect(setOf(...numbered(20, { phase: 'open' })).size).toBe(8);
  });

  it('never gives up a value that depends on an error', () => {
    const states = Array.from('abcdefgh', (name) =>
      stateWith([values.term('global', [], { name, taint: 2 })]),
    );

    expect(setOf(...states).size).toBe(8);
  });

  it('gives up an exception that no transaction has seen, once many paths have one', () => {
    const states = Array.from('abcdefgh', (name) =>
      stateWith([values.term('global', [], { name, taint: APPLICATION_ERROR })]),
    );

    expect(setOf(...states.slice(0, 4)).size).toBe(4);
    expect(setOf(...states).size).toBe(4);
  });

  it('joins the exits of a finally block at once in a long function, if nothing is at stake', () => {
    const set = new StateSet(values, site, [0], { withTransactionOrError: 8, otherwise: 0 });
    for (const exits of [1n, 4n]) set.add(stateWith([values.completion(exits, false)]));

    expect(set.take().map(({ registers }) => registers)).toEqual([[values.completion(5n, false)]]);
  });

  it('hands a state out again only if it has grown', () => {
    const set = setOf(stateWith([values.term('global', [], { name: 'a' })]));
    const countAfter = (name: string): number => {
      set.add(stateWith([values.term('global', [], { name })]));
      return set.take().length;
    };

    expect(['a', 'a', 'b', 'c'].map(countAfter)).toEqual([1, 0, 1, 0]);
  });

  it('keeps the facts of both states and the marks of either', () => {
    const states = [true, false].map((holds) =>
      Object.assign(stateWith([]), {
        facts: [
          { term: values.term('global', [], { name: 'both' }), holds: true, site },
          { term: values.term('global', [], { name: 'one' }), holds, site },
        ],
        marks: holds ? 0b01 : 0b10,
      }),
    );
    const [joined] = setOf(...states).take();

    expect(joined?.facts.map(({ term }) => term.name)).toEqual(['both']);
    expect(joined?.marks).toBe(0b11);
  });

  it("drops a transaction's doubt where the sides of its branch meet", () => {
    const states = [true, false].map((side) =>
      stateWith([], { phase: 'open', doubt: withDoubt(undefined, site, DoubtReason.Progress, side) }),
    );

    expect(
      setOf(...states)
        .take()
        .map(({ sessions }) => sessions.map(({ doubt }) => doubt)),
    ).toEqual([[undefined]]);
  });

  it('joins two lists into one that may have the elements of either', () => {
    const address = values.ref(site);
    const items = [values.term('global', [], { name: 'a' }), values.term('global', [], { name: 'b' })];
    const states = items.map((item) => {
      const state = stateWith([address]);
      state.set(address, heapObject('list', { items: [item] }));
      return state;
    });

    expect(
      setOf(...states)
        .take()
        .map((state) => state.get(address)),
    ).toMatchObject([{ items, isExact: false, isNonEmpty: true }]);
  });
});

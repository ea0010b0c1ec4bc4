import { describe, expect, it } from 'vitest';
import { cell, heapObject, withField } from '../../../../src/analysis/domain/heap.ts';
import {
  collectGarbage,
  structuralValueOf,
  reachable,
  sharedAddresses,
} from '../../../../src/analysis/domain/reachability.ts';
import { State } from '../../../../src/analysis/domain/state.ts';
import { Values, type Value } from '../../../../src/analysis/domain/values.ts';
import { newSite } from './new-site.ts';

const values = new Values();
const [a, b, c] = [values.ref(newSite()), values.ref(newSite()), values.ref(newSite())];
const [one, two] = [values.constant(1), values.constant(2)];

/** A state with a cell at each of some addresses. */
function stateWith(cells: [Value, Value][], shared: [Value, Value][] = []): State {
  const state = new State(new Map(shared.map(([address, value]) => [address, cell(value)])));
  for (const [address, value] of cells) state.set(address, cell(value));
  return state;
}

describe('the heap', () => {
  it('keeps a store from forks and snapshots', () => {
    const state = stateWith([[a, one]]);
    const [fork, snapshot] = [state.fork(), state.snapshot()];
    state.set(a, cell(two));
    fork.set(b, cell(two));

    expect([state, fork, snapshot].map((heap) => heap.get(a)?.items)).toEqual([[two], [one], [one]]);
    expect(state.get(b)).toBeUndefined();
  });

  it('copies an object to set a field', () => {
    const empty = heapObject('record');

    expect(withField(empty, 'x', one).fields.get('x')).toBe(one);
    expect(empty.fields.size).toBe(0);
  });

  it("reads the path's own version of a shared object, but not a patch", () => {
    const state = stateWith(
      [
        [a, two],
        [c, two],
      ],
      [
        [a, one],
        [b, one],
      ],
    );
    state.set(b, heapObject('patch'));

    expect([a, b].map((address) => state.get(address)?.items)).toEqual([[two], [one]]);
    expect(sharedAddresses(state)).toEqual([a, b]);
  });

  it('enters shared objects only in a walk that is not local', () => {
    const state = stateWith([[a, b]], [[b, c]]);

    expect([...reachable(values, state, [a], 'local')]).toEqual([a, b]);
    expect([...reachable(values, state, [a], 'data')]).toEqual([a, b, c]);
  });

  it('gives equal data the same digest at any address', () => {
    const state = stateWith([
      [a, one],
      [b, one],
      [c, two],
    ]);

    expect(structuralValueOf(values, state, a)).toBe(structuralValueOf(values, state, b));
    expect(structuralValueOf(values, state, a)).not.toBe(structuralValueOf(values, state, c));
  });
});

describe('collectGarbage', () => {
  const survivors = (state: State, roots: Value[], inherited = new State(new Map()).heap): Value[] => {
    collectGarbage(values, state, roots, inherited);
    return [...state.heap.keys()];
  };

  it('keeps what the roots reach, also through a promise', () => {
    const state = stateWith([
      [a, b],
      [b, one],
      [c, a],
    ]);

    expect(survivors(state, [values.settled(newSite(), false, a)])).toEqual([a, b]);
    expect(state.liveSize).toBe(2);
  });

  it('removes a cycle, but not from a fork', () => {
    const state = stateWith([
      [a, b],
      [b, a],
    ]);
    const fork = state.fork();

    expect(survivors(state, [])).toEqual([]);
    expect(fork.heap.size).toBe(2);
  });

  it("keeps the callers' objects, and what was stored in them", () => {
    const state = stateWith([[a, one]]);
    const inherited = state.snapshot();
    for (const [address, value] of [
      [a, b],
      [b, one],
      [c, one],
    ] as const) {
      state.set(address, cell(value));
    }

    expect(survivors(state, [], inherited)).toEqual([a, b]);
  });

  it('keeps what was stored in a shared object', () => {
    expect(
      survivors(
        stateWith(
          [
            [a, b],
            [b, one],
            [c, one],
          ],
          [[a, one]],
        ),
        [],
      ),
    ).toEqual([a, b]);
  });
});

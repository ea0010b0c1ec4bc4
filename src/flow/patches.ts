import type { ApiValue, Value } from '../model/value.js';
import type { State } from './state.js';

/*
 * Programs put methods on a client's things: beside those that are there, `producer.commitAsync = promisify(...)`, or in their place,
 * `transaction.commit = traced(transaction.commit)`.
 */

const PATCH = 'patch:';

const cellOf = (thing: string, name: string): string => `${PATCH}${thing}.${name}`;

/** Whether a cell has what was put on a client's thing. */
export const isPatch = (cell: string): boolean => cell.startsWith(PATCH);

/** The state after something was put on a client's thing. */
export const patched = (state: State, { id }: ApiValue, name: string, value: Value): State =>
  state.withFact(cellOf(id, name), { is: 'cell', value });

/** What was put on a client's thing under a name; undefined where it has its own. */
export const patchOf = (state: State, { id }: ApiValue, name: string): Value | undefined =>
  state.fact('cell', cellOf(id, name))?.value;

/** The state in which an id stands for a new thing, on which nothing was put. */
export const unpatched = (state: State, thing: string): State =>
  state.facts.reduce(
    (next, { id }) => (isPatch(id) && id.startsWith(cellOf(thing, '')) ? next.withoutFact('cell', id) : next),
    state,
  );

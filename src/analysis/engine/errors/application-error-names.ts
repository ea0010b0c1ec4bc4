/*
 * Collects the names and codes that the program itself gives to errors, as a wrapper does with
 * `this.type = 'PRODUCER_FENCED'`. A test for one of them can be true although the client never sets it.
 */
import { oncePer } from '../../../support/memoize.js';
import type { State } from '../../domain/state.js';
import type { Value } from '../../domain/values.js';
import type { Interpreter } from '../interpreter.js';

export const applicationErrorNamesOf = oncePer<Interpreter, [], Set<unknown>>(() => new Set());

/** Records a constant that is stored or matched while an error of the client is handled. */
export function noteApplicationErrorName(interpreter: Interpreter, { errors }: State, value: Value): void {
  if (value.kind === 'constant' && errors.some(({ table }) => table)) {
    applicationErrorNamesOf(interpreter).add(value.value);
  }
}

/*
 * Collects the names and codes that the program itself gives to errors, as a wrapper does with
 * `this.type = 'PRODUCER_FENCED'`. A test for one of them can be true although the client never sets it.
 */
import type { State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import type { Interpreter } from '../interpreter.ts';
import { runState } from '../run-state.ts';

export const applicationErrorNamesOf = runState(() => new Set<unknown>());

/** Records a constant that is stored or matched while an error of the client is handled. */
export function noteApplicationErrorName(interpreter: Interpreter, { errors }: State, value: Value): void {
  if (value.kind === 'constant' && errors.some(({ table }) => table)) {
    applicationErrorNamesOf(interpreter).add(value.value);
  }
}

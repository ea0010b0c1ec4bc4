/*
 * Evaluates a test of an error when it is stored in shared state, as in
 * `this.isBroken = error.type === 'INVALID_PRODUCER_EPOCH'`. The next call no longer has the error, so it
 * could not evaluate the test itself.
 */
import type { Site } from '../../domain/sites.ts';
import { returning, type Outcome, type State } from '../../domain/state.ts';
import type { TermOperator } from '../../domain/term-operators.ts';
import type { Value } from '../../domain/values.ts';
import { assume } from '../conditions.ts';
import type { Interpreter } from '../interpreter.ts';

const BOOLEAN: ReadonlySet<TermOperator> = new Set(['!', '===', 'instanceof', 'any', 'predicate']);

export const isErrorCondition = (value: Value): boolean =>
  value.taint !== 0 && value.kind === 'term' && BOOLEAN.has(value.op);

/** Runs `assign` with `true` for the errors that pass the test, and with `false` for the others. */
export const assignCondition = (
  interpreter: Interpreter,
  state: State,
  condition: Value,
  site: Site,
  assign: (path: State, value: Value) => Outcome[] | undefined,
): Outcome[] =>
  assume(interpreter, state, condition, site).flatMap((path, index) => {
    const isTrueSide = index === 0;
    const value = interpreter.values.constant(isTrueSide);
    return path ? (assign(path, value) ?? returning(path, value)) : [];
  });

/* Ends the paths on which the process exits. */
import type { Outcome } from '../domain/state.js';
import { shapeOf, type Value } from '../domain/values.js';
import type { Invocation, Machine } from './machine.js';

export function exitProcess(
  m: Machine,
  { state, site }: Pick<Invocation, 'state' | 'site'>,
  isAssumed = false,
): Outcome[] {
  const { entry } = m;
  if (entry) m.host.exit({ state, kind: 'exit', value: m.values.undefined, entry, site, isAssumed });
  return [];
}

export const assumeExit = (m: Machine, call: Pick<Invocation, 'state' | 'site'>): Outcome[] =>
  exitProcess(m, call, true);

/** If a function is typed `never` and is not seen to throw, some unknown code in it is taken to exit. */
export function withoutImpossibleReturns(
  m: Machine,
  callee: Value,
  { code, site }: Invocation,
  outcomes: Outcome[],
): Outcome[] {
  const shape = shapeOf(callee);
  const { neverReturns } = callee.kind === 'closure' ? callee.fn : shape?.is === 'function' ? shape : {};
  if (!neverReturns || code?.isOptional || (neverReturns === 'if-awaited' && !code?.isAwaited)) {
    return outcomes;
  }
  return outcomes.flatMap((outcome) => {
    const { state, value, isThrow } = outcome;
    return isThrow || (value.kind === 'promise' && value.isRejected)
      ? outcome
      : assumeExit(m, { state, site });
  });
}

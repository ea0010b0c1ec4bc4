/* Splits a state by a condition. The path condition holds the truthiness of terms; there is no solver. */
import { has, hasAged, Status } from '../domain/errors.js';
import { isWithin, type Site } from '../domain/sites.js';
import { MAX_FACTS, type State } from '../domain/state.js';
import { Flag, rootsOf, type Term, type Value } from '../domain/values.js';
import type { Branch } from '../ir/instructions.js';
import { isModelCode } from '../modules/project.js';
import { caughtErrors, guess, markBounded } from './error-flow.js';
import type { Machine, Position } from './machine.js';
import { isMissing, isTruthy } from './operators.js';

/** The states in which a condition is true and false. */
export type Split = readonly [State | undefined, State | undefined];

/** What the path condition says of a term. */
function recall({ facts, errors }: State, term: Term): boolean | undefined {
  const [subject, expected] = term.args;
  // A producer that has raised an error exists.
  if (errors.some(({ producer }) => producer === (term.op === 'nullish' ? subject : term)))
    return term.op !== 'nullish';
  for (const { term: known, holds } of facts) {
    if (known === term) return holds;
    if (!holds && known.op === 'nullish' && known.args[0] === term && term.taint === 0) return true;
    if (!holds) continue;
    const isAbsent = known.op === 'nullish';
    if (term.op === 'nullish' ? known === subject : isAbsent && known.args[0] === term) return false;
    if (
      term.op === '===' &&
      known.args[0] === subject &&
      expected?.kind === 'constant' &&
      (isAbsent || (known.op === '===' && known.args[1]?.kind === 'constant'))
    )
      return false;
  }
  return undefined;
}

const isDecided = (condition: Value): boolean => isMissing(condition) || isTruthy(condition);

export function assume(m: Machine, state: State, condition: Value, site: Site): Split {
  if (condition.kind !== 'term' || isDecided(condition))
    return (condition.kind === 'constant' && !condition.value) || isMissing(condition)
      ? [undefined, state]
      : [state, undefined];
  const [operand] = condition.args;
  if (condition.op === '!' && operand) {
    const [yes, no] = assume(m, state, operand, site);
    return [no, yes];
  }
  const known = recall(state, condition);
  if (known !== undefined) return known ? [state, undefined] : [undefined, state];
  const [yes, no] = state.errors.some(({ bit }) => bit & condition.taint)
    ? m.host.split(state, condition, site)
    : [state, state.fork()];
  if (yes && no && !(condition.flags & Flag.Volatile)) {
    const facts = state.facts.slice(-MAX_FACTS);
    yes.facts = [...facts, { term: condition, holds: true, site }];
    no.facts = [...facts, { term: condition, holds: false, site }];
  }
  return [yes, no];
}

/** The test of a loop that could not be decided. */
function atLoopTest(code: Branch, test: Value, [yes, no]: readonly [State, State]): Split {
  const staying = code.no === code.loopExit ? yes : code.yes === code.loopExit ? no : undefined;
  if (!staying) return [yes, no];
  // A loop is taken to run at least once. A handler that compares the counter is taken to recognise the last attempt.
  const isLastAttemptHandled =
    (test.flags & Flag.Counter) !== 0 && staying.errors.some((error) => has(error, Status.Counted));
  if (!staying.isEnteringLoop && !isLastAttemptHandled) return [yes, no];
  return staying === yes ? [yes, undefined] : [undefined, no];
}

/** The errors whose handler tests a counter that has changed since: it counts their attempts. */
const countedSince = ({ errors }: State, test: Value, site: Site): number =>
  errors.reduce(
    (bits, error) =>
      (error.abort ||
        error.table?.operation !== 'send' ||
        error.faults.some(({ handler }) => handler && isWithin(site, handler))) &&
      rootsOf(test).some((root) => root.op === 'counter' && hasAged(error, root))
        ? bits | error.bit
        : bits,
    0,
  );

/** Whether a test asks if a parameter of an entry point is given, or, in a model, an option. */
function isPresenceTest(test: Value | undefined, isOption: boolean): boolean {
  if (test?.kind !== 'term') return false;
  const [operand] = test.args;
  const isTypeTest = test.op === '===' && operand?.kind === 'term' && operand.op === 'typeof';
  return isTypeTest || ['!', 'nullish', 'typeof', 'typed'].includes(test.op)
    ? isPresenceTest(operand, isOption)
    : (isOption ? /^(?:parameter |import |\.)/ : /^parameter /).test(test.op);
}

/** Executes a branch, and notes what it means for the errors being handled. */
export function branch(
  m: Machine,
  state: State,
  code: Branch,
  test: Value,
  { site, isInLoop }: Position,
): Split {
  const caught = caughtErrors(state);
  state.isGuarded ||= (test.flags & (Flag.Shared | Flag.Local)) !== 0 && !code.loopExit;
  const isNumeric =
    (test.flags & (Flag.Counter | Flag.Numeric)) !== 0 ||
    (test.kind === 'constant' && typeof test.value === 'number');
  if (isNumeric && test.taint === 0)
    markBounded(state, code.loopExit ? Status.Bounded : Status.Bounded | Status.Counted);
  const [yes, no] = assume(m, state, test, site);
  if (!yes || !no || test.taint !== 0) return [yes, no];
  for (const side of [yes, no]) {
    markBounded(side);
    if (code.loopExit) continue;
    // Outside of a loop, the program's own counters, collections and flags tell how far the work came, and so whether something has failed.
    const isCountdown = (test.flags & Flag.Countdown) !== 0;
    if (isCountdown || (test.flags & (Flag.Counter | Flag.Local | Flag.Shared) && !isInLoop))
      guess(side, isCountdown ? caught : caught & ~countedSince(side, test, site), site, side === yes);
    // An optional callback that is not given is its caller's choice.
    if (isPresenceTest(test, isModelCode(site.at))) guess(side, caught, site, side === yes);
    // A counter may also tell which callback is the last one, and ends the transaction.
    if (isCountdown || (test.flags & Flag.Counter && caught === 0))
      for (const session of side.sessions)
        if (session.phase === 'open') side.putSession({ ...session, isEscaped: true });
  }
  return code.loopExit ? atLoopTest(code, test, [yes, no]) : [yes, no];
}

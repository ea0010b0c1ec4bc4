/* Splits a state by a condition. The path condition holds the truthiness of terms; there is no solver. */
import type { Site } from '../domain/sites.ts';
import { MAX_FACTS, type State } from '../domain/state.ts';
import { Flag, type Term, type Value } from '../domain/values.ts';
import { noteOversizedTable } from './limits/abandoned-paths.ts';
import type { Interpreter } from './interpreter.ts';
import { isMissing, isTruthy } from './operators.ts';

/** The states in which a condition is true and false. */
export type Split = readonly [State | undefined, State | undefined];

/**
 * Whether a value is that of a shared location which is `null` or `undefined` until it is set. `forgotten` in
 * shared-state.ts records that initial value as a second argument.
 */
const startsNullish = ({ op, args }: Term): boolean => op === 'shared' && args.length > 1;

/**
 * Whether a producer of unknown origin is a value, or is read from it, as `writer.producer` is from `writer`.
 */
function isReadFrom(producer: Value, value: Value | undefined): boolean {
  if (producer.kind !== 'term' || (producer.op !== 'typed' && producer.op !== 'field')) return false;
  const [owner] = producer.args;
  return owner === value || (owner !== undefined && isReadFrom(owner, value));
}

/**
 * Whether an unknown value was taken for a producer or holds one, and a call on that has failed or has closed
 * it. It is then an object, so `if (producer)` holds.
 */
function isFailedProducer({ errors, sessions }: State, value: Value | undefined): boolean {
  return (
    errors.some(({ producer }) => isReadFrom(producer, value)) ||
    sessions.some(({ producer, isClosed }) => isClosed && (producer === value || isReadFrom(producer, value)))
  );
}

const comparesWithConstant = ({ op, args }: Term): boolean => op === '===' && args[1]?.kind === 'constant';

/** Whether `term` is truthy on a path on which `falsy` is not. */
function followsFromFalsy(falsy: Term, term: Term): boolean {
  // After `value != null`, a value that does not come from an error is assumed to pass `if (value)`.
  if (falsy.op === 'nullish' && falsy.args[0] === term && term.taint === 0) return true;
  // After `let producer;`, a falsy `producer` has not been set yet, so `producer == null` holds.
  return term.op === 'nullish' && falsy === term.args[0] && startsNullish(falsy);
}

/** Whether `term` is falsy on a path on which `truthy`, another term, is truthy. */
function isRuledOutBy(truthy: Term, term: Term): boolean {
  // `value` and `value == null` rule each other out.
  if (term.op === 'nullish') return truthy === term.args[0];
  if (truthy.op === 'nullish' && truthy.args[0] === term) return true;

  // `value == null` and `value === 'a'` each rule out `value === 'b'`.
  if (!comparesWithConstant(term) || truthy.args[0] !== term.args[0]) return false;
  return truthy.op === 'nullish' || comparesWithConstant(truthy);
}

/** The truth value of a term according to the path condition, or undefined if that does not decide it. */
function knownTruthOf(state: State, term: Term): boolean | undefined {
  if (isFailedProducer(state, term)) return true;
  const failsForObjects = term.op === 'nullish' || comparesWithConstant(term);
  if (failsForObjects && isFailedProducer(state, term.args[0])) return false;

  for (const { term: known, holds } of state.facts) {
    if (known === term) return holds;
    if (!holds && followsFromFalsy(known, term)) return true;
    if (holds && isRuledOutBy(known, term)) return false;
  }
  return undefined;
}

function splitUndecided(interpreter: Interpreter, state: State, condition: Term, site: Site): Split {
  const testsError = state.errors.some(({ bit }) => bit & condition.taint);
  const [yes, no] = testsError ? interpreter.host.split(state, condition, site) : [state, state.fork()];

  // A test of the time or of a random number may go the other way next time, so it is not remembered.
  if (yes && no && !(condition.flags & Flag.Volatile)) {
    const facts = state.facts.slice(-MAX_FACTS);
    yes.facts = [...facts, { term: condition, holds: true, site }];
    no.facts = [...facts, { term: condition, holds: false, site }];
  }
  return [yes, no];
}

/** Splits a state into the paths on which a condition is truthy and falsy. One of them may be impossible. */
export function assume(interpreter: Interpreter, state: State, condition: Value, site: Site): Split {
  if (condition.kind === 'constant') return condition.value ? [state, undefined] : [undefined, state];
  if (isMissing(condition)) return [undefined, state]; // a name that the library lacks is `undefined`
  if (condition.kind !== 'term' || isTruthy(condition)) return [state, undefined];

  const [operand] = condition.args;
  if (condition.op === '!' && operand) {
    const [yes, no] = assume(interpreter, state, operand, site);
    return [no, yes];
  }

  if (condition.taint !== 0 && condition.flags & Flag.Oversized) noteOversizedTable(interpreter, state, site);
  const known = knownTruthOf(state, condition);
  if (known !== undefined) return known ? [state, undefined] : [undefined, state];
  return splitUndecided(interpreter, state, condition, site);
}

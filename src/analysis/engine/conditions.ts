/* Splits a state by a condition. The path condition holds the truthiness of terms; there is no solver. */
import type { Site } from '../domain/sites.js';
import { MAX_FACTS, type State } from '../domain/state.js';
import { Flag, type Term, type Value } from '../domain/values.js';
import { noteOversizedTable } from './abandoned-paths.js';
import type { Interpreter } from './interpreter.js';
import { isMissing, isTruthy } from './operators.js';

/** The states in which a condition is true and false. */
export type Split = readonly [State | undefined, State | undefined];

/**
 * Whether a value is that of a shared location which is `null` or `undefined` until it is set. If it is
 * falsy, it has not been set.
 */
const startsNullish = ({ op, args }: Term): boolean => op === 'shared' && args.length > 1;

/**
 * Whether an unknown value was taken for a producer, and a call on it has failed. It is then an object, so
 * `if (producer)` holds.
 */
const isFailedProducer = ({ errors }: State, value: Value | undefined): boolean =>
  errors.some(
    ({ producer }) => producer.kind === 'term' && producer.op === 'typed' && producer.args[0] === value,
  );

/** The truth value of a term according to the path condition, or undefined if that does not decide it. */
function knownTruthOf(state: State, term: Term): boolean | undefined {
  const [subject, expected] = term.args;
  if (isFailedProducer(state, term)) return true;
  const testsAbsence = term.op === 'nullish' || (term.op === '===' && expected?.kind === 'constant');
  if (testsAbsence && isFailedProducer(state, subject)) return false;
  for (const { term: known, holds } of state.facts) {
    if (known === term) return holds;
    if (!holds && known.op === 'nullish' && known.args[0] === term && term.taint === 0) return true;
    if (!holds && term.op === 'nullish' && known === subject && startsNullish(known)) return true;
    if (!holds) continue;
    const isAbsent = known.op === 'nullish';
    if (term.op === 'nullish' ? known === subject : isAbsent && known.args[0] === term) return false;
    if (
      term.op === '===' &&
      known.args[0] === subject &&
      expected?.kind === 'constant' &&
      (isAbsent || (known.op === '===' && known.args[1]?.kind === 'constant'))
    ) {
      return false;
    }
  }
  return undefined;
}

const isDecided = (condition: Value): boolean => isMissing(condition) || isTruthy(condition);

export function assume(interpreter: Interpreter, state: State, condition: Value, site: Site): Split {
  if (condition.kind !== 'term' || isDecided(condition)) {
    return (condition.kind === 'constant' && !condition.value) || isMissing(condition)
      ? [undefined, state]
      : [state, undefined];
  }
  const [operand] = condition.args;
  if (condition.op === '!' && operand) {
    const [yes, no] = assume(interpreter, state, operand, site);
    return [no, yes];
  }
  if (condition.taint !== 0 && condition.flags & Flag.Oversized) noteOversizedTable(interpreter, state, site);
  const known = knownTruthOf(state, condition);
  if (known !== undefined) return known ? [state, undefined] : [undefined, state];
  const [yes, no] = state.errors.some(({ bit }) => bit & condition.taint)
    ? interpreter.host.split(state, condition, site)
    : [state, state.fork()];
  if (yes && no && !(condition.flags & Flag.Volatile)) {
    const facts = state.facts.slice(-MAX_FACTS);
    yes.facts = [...facts, { term: condition, holds: true, site }];
    no.facts = [...facts, { term: condition, holds: false, site }];
  }
  return [yes, no];
}

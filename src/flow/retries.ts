import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { type CallNode, unwrapped } from '../model/syntax.js';
import { errorsIn, literal, promise, unknown, type Value } from '../model/value.js';
import { dispatch } from './calls.js';
import { branch } from './conditions.js';
import { failedAfterCommit } from './doubts.js';
import type { Interpreter } from './interpreter.js';
import { awaited } from './promises.js';
import { advanced } from './turns.js';
import { escape, judging } from './unseen-calls.js';
import { chain, merged, thrown, valued, type Outcome } from './outcome.js';
import type { State } from './state.js';

/** How often an attempt is made at most. */
export type Bound = 'once' | 'bounded' | 'endless';

/** What a helper does with the error of an attempt: the states in which it tries again, and the ways in which it gives up. */
export interface Decision {
  readonly again: readonly State[];
  readonly stop: readonly Outcome[];
}

/** In how many states that differ another attempt is followed; beyond that, of each error one is. */
const MOST_STATES = 40;

/** Repeats an attempt as a retry helper does, to a fixpoint. Gives the helper's promise on every way. */
export function repeat(
  it: Interpreter,
  state: State,
  node: CallNode,
  bound: Bound,
  attempt: (state: State) => readonly Outcome[],
  decide: (state: State, error: Value) => Decision,
): readonly Outcome[] {
  const id = it.idOf(node);
  it.helpers.add(node);
  if (bound === 'endless') it.unbounded.add(node);
  const seen = new Map<string, State>();
  const queue: State[] = [];
  const outcomes: Outcome[] = [];
  const met = new Set<string>();
  const arrive = (s: State): void => {
    const known = seen.get(s.key);
    const next = known ? known.joinedWith(s) : s;
    if (next === known) return;
    const errors = s.factsOf('error').map(([error]) => error);
    if (seen.size > MOST_STATES && errors.every((error) => met.has(error))) {
      it.leftOut = true;
      return;
    }
    for (const error of errors) met.add(error);
    seen.set(s.key, next);
    queue.push(next);
  };
  it.turns = [...it.turns, id];
  // What an attempt throws is handled: by the helper.
  it.attempts.push(it.handling.length);
  try {
    arrive(state);
    for (let s = queue.shift(); s; s = queue.shift()) {
      for (const outcome of attempt(s)) {
        if (outcome.how !== 'throw') {
          outcomes.push(outcome);
          continue;
        }
        const { again, stop } = decide(outcome.state, outcome.value);
        for (const next of again) {
          const isOwn = errorsIn(outcome.value).length === 0;
          if (bound !== 'once') arrive(advanced(it, isOwn ? failedAfterCommit(next) : next, id, node));
          if (bound !== 'endless') outcomes.push(thrown(next, outcome.value));
        }
        outcomes.push(...stop);
      }
    }
  } finally {
    it.attempts.pop();
    it.turns = it.turns.slice(0, -1);
  }
  return merged(
    outcomes.map((o) =>
      valued(o.state, o.how === 'throw' ? promise(false, o.value) : promise(true, o.value)),
    ),
  );
}

export const always = (state: State): Decision => ({ again: [state], stop: [] });

export const option = (options: Value | undefined, name: string): Value | undefined =>
  options?.kind === 'object' ? options.fields.get(name) : undefined;

const isEndless = (value: Value | undefined): boolean =>
  (value?.kind === 'unknown' && /Infinity|MAX_SAFE_INTEGER|MAX_VALUE|INFINITELY/.test(value.text)) ||
  (value?.kind === 'literal' &&
    (value.value === Infinity || value.value === true || value.value === 'INFINITELY'));

/**
 * The bound that a limit sets.
 *
 * @param single - The limit that allows no second attempt: 0 of retries, 1 of attempts.
 */
export const boundOf = (limit: Value | undefined, single: 0 | 1 = 0): Bound =>
  isEndless(limit) ? 'endless' : limit?.key === literal(single).key ? 'once' : 'bounded';

/** The bound of a library that goes on for ever unless an option sets a limit. */
export const boundBy = (options: Value | undefined, name: string): Bound =>
  options === undefined || (options.kind === 'object' && !options.open && !options.fields.has(name))
    ? 'endless'
    : boundOf(option(options, name));

/** Something out of view decides, and so judges the error. */
export function undecided(state: State, error: Value): Decision {
  const judged = judging(state, errorsIn(error));
  return { again: [judged], stop: [thrown(judged, error)] };
}

export const never = (state: State, error: Value): Decision => ({ again: [], stop: [thrown(state, error)] });

/** What several decisions come to, each on a way of its own. */
export const allOf = (decisions: readonly Decision[]): Decision => ({
  again: decisions.flatMap(({ again }) => again),
  stop: decisions.flatMap(({ stop }) => stop),
});

/** Decides once more where a decision is to try again. */
export const andThen = ({ again, stop }: Decision, next: (state: State) => Decision): Decision =>
  allOf([{ again: [], stop }, ...again.map(next)]);

/**
 * Tries again where an answer is true.
 *
 * @param asked - The expression that gives the answers, where it is a test by itself.
 */
export const byAnswers = (
  it: Interpreter,
  answers: readonly Outcome[],
  error: Value,
  asked?: TSESTree.Node,
): Decision =>
  allOf(
    answers.map(({ how, state, value }) => {
      if (how === 'throw') return never(state, value);
      const { yes, no } = branch(it, state, value, value.kind === 'error-field' ? asked : undefined);
      return { again: yes ? [yes] : [], stop: no ? [thrown(no, error)] : [] };
    }),
  );

/** Asks a predicate of the options whether to go on: true, false, or both ways. */
export function asks(
  it: Interpreter,
  state: State,
  predicate: Value | undefined,
  args: readonly Value[],
  error: Value,
  node: CallNode,
): Decision {
  if (predicate === undefined || predicate.kind === 'nil') return always(state);
  if (predicate.kind !== 'function') return undecided(state, error);
  const body = unwrapped(predicate.node.body);
  return byAnswers(
    it,
    awaitedCall(it, state, predicate, args, node),
    error,
    body.type === T.MemberExpression ? body : undefined,
  );
}

/** Calls a function and waits for what it gives. */
export const awaitedCall = (
  it: Interpreter,
  state: State,
  fn: Value,
  args: readonly Value[],
  node: CallNode,
): readonly Outcome[] => chain(dispatch(it, state, fn, args, node, undefined), (s, v) => awaited(it, s, v));

/** What a call of a library gives that is not followed: what it gets goes out of view. */
export const unfollowed = (
  it: Interpreter,
  state: State,
  args: readonly Value[],
  node: CallNode,
): readonly Outcome[] => [
  valued(
    args.reduce((s, arg) => escape(it, s, arg), state),
    unknown(`@${it.idOf(node)}`),
  ),
];

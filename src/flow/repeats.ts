import type { TSESTree } from '@typescript-eslint/utils';
import type { Interpreter } from './interpreter.js';
import type { Outcome } from './outcome.js';
import type { State } from './state.js';

/** What has come of a statement in a state. */
interface Execution {
  readonly state: State;
  readonly outcomes: readonly Outcome[];
  /** How many calls of a client's methods there were in it. */
  readonly calls: number;
}

/** What has come of the statements of one call of a function, by the state and the errors being handled. */
export type Executions = Map<TSESTree.Node, Map<string, Execution>>;

/** What takes fewer steps is sooner done again than looked up. */
const FEWEST_STEPS = 16;

/**
 * Executes a statement, unless the same call of its function has done so in a state that stands for this one. Loops in loops would
 * otherwise double the work with each level.
 */
export function oncePerState(
  it: Interpreter,
  node: TSESTree.Node,
  state: State,
  execute: (it: Interpreter, node: TSESTree.Node, state: State) => readonly Outcome[],
): readonly Outcome[] {
  const { frame, steps, calls } = it;
  const known = frame.done?.get(node)?.get(keyOf(it, state));
  if (known?.state.sameAs(state) === true) {
    it.step();
    it.calls += known.calls;
    return known.outcomes;
  }
  const outcomes = execute(it, node, state);
  if (it.steps - steps >= FEWEST_STEPS && (it.loops.length > 0 || it.handling.length > 0)) {
    frame.done ??= new Map();
    const done = frame.done.get(node) ?? new Map<string, Execution>();
    frame.done.set(node, done.set(keyOf(it, state), { state, outcomes, calls: it.calls - calls }));
  }
  return outcomes;
}

const keyOf = ({ handling }: Interpreter, { key }: State): string =>
  handling.reduce((all, { errors }) => `${all} ${errors.join()}`, key);

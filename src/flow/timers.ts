import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { someNode } from '../model/bindings.js';
import { isNewError } from '../model/own-errors.js';
import { spelledPath } from '../model/syntax.js';
import { type Value, holdsOf, unknown, errorsIn } from '../model/value.js';
import { callOwn, taken } from './calls.js';
import { type Interpreter, type Variable } from './interpreter.js';
import { type Outcome, valued, merged } from './outcome.js';
import { heldOpen, settled, settlingOthers } from './promises.js';
import { contains } from './sites.js';
import type { State } from './state.js';
import { escape, leftToRemedy, touchesOpen } from './unseen-calls.js';

/** Sets a timer. What it calls is followed as if it were called at once: nothing else happens to the transaction until then. */
export function callLater(
  it: Interpreter,
  state: State,
  args: readonly Value[],
  node: TSESTree.CallExpression | TSESTree.NewExpression,
): readonly Outcome[] {
  const [first] = args;
  const timer = unknown(`timer@${it.idOf(node)}`);
  const path = spelledPath(node.callee).at(-1) ?? '';
  const given = args.slice(/^set(Timeout|Interval)$/.test(path) ? 2 : 1);
  if (first?.kind !== 'function')
    return [
      valued(
        args.reduce<State>((s, a) => escape(it, s, a), leftToRemedy(it, state, args, node)),
        timer,
      ),
    ];
  const { unseenCalls, calls } = it;
  const settlesOthers = settlingOthers(it);
  it.calledLater.add(first.node);
  const called = meanwhile(it, state, first.node, (s) => callOwn(it, s, first, given, node, undefined));
  // A timer that hands on what comes of it leaves nothing to itself; what an asynchronous function throws has nobody else.
  const tells = first.node.async ? settlesOthers() : it.unseenCalls > unseenCalls;
  const outcomes = called.flatMap((o) =>
    o.how === 'value'
      ? [
          valued(
            tells ? settled(o.state, holdsOf(o.value)) : taken(it, o.state, o.value, first.node, node),
            timer,
          ),
        ]
      : [],
  );
  // A watchdog, whose timer is kept to be cleared, has not struck where the transaction goes on.
  if (isKept(node) && it.handling.length === 0 && touchesOpen(it, state, first))
    return [valued(heldOpen(state), timer)];
  const isFlag = it.handling.length === 0 && it.calls === calls && it.unseenCalls === unseenCalls;
  // What waits for something else as well may get that in time.
  if (outcomes.some((o) => isFlag || hasTimedOut(state, o.state)))
    return merged([valued(state, timer), ...outcomes]);
  // Once a deadline has told a callback of its error, nobody is left to hear of another one.
  if (it.handling.length === 0 && it.calls === calls && makesError(it, first.node))
    return [valued(state, timer)];
  if (outcomes.length > 0) return outcomes;
  const escaped = given.reduce<State>((s, a) => escape(it, s, a), escape(it, state, first));
  const handled = it.inHand(escaped);
  const later = it.courses?.told(it, escaped, handled, 'hands-on', node) ?? escaped;
  return [valued(heldOpen(leftToRemedy(it, later, args, node)), timer)];
}

/** Whether a timer or an emitter has called a function that is being executed, since a transaction was begun at some place. */
export function isCalledSince(it: Interpreter, begin: TSESTree.Node | undefined): boolean {
  const later = it.frames.findLast(({ fn }) => fn && it.calledLater.has(fn));
  return (
    later !== undefined && it.begun.findLast(({ node }) => node === begin)?.frames.includes(later) === false
  );
}

/** Whether an expression is the last thing that a function does which a timer or an emitter calls: there nobody can wait for it. */
export function endsLaterCall({ frame: { fn }, calledLater }: Interpreter, node: TSESTree.Node): boolean {
  if (!fn || !calledLater.has(fn)) return false;
  const last = fn.body.type === T.BlockStatement ? fn.body.body.at(-1) : fn.body;
  return (
    last !== undefined && (last === fn.body || last.type === T.ExpressionStatement) && contains(last, node)
  );
}

/** Whether a promise has been rejected between two states with an error that is of no operation. */
const hasTimedOut = (before: State, after: State): boolean =>
  after
    .factsOf('cell')
    .some(
      ([id, { value }]) =>
        value.kind === 'promise' &&
        !value.fulfilled &&
        errorsIn(value).length === 0 &&
        !before.fact('cell', id),
    );

const makesError = ({ sourceCode }: Interpreter, fn: TSESTree.Node): boolean =>
  someNode(fn, sourceCode.visitorKeys, isNewError);

const isKept = ({ parent }: TSESTree.Node): boolean =>
  parent?.type === T.VariableDeclarator || parent?.type === T.AssignmentExpression;

/** Executes what is called later: until then the file's functions may have changed the variables that several of them share. */
function meanwhile(
  it: Interpreter,
  state: State,
  fn: TSESTree.Node,
  execute: (state: State) => readonly Outcome[],
): readonly Outcome[] {
  const { bindings } = it.origins;
  let later = state;
  const changed: { readonly variable: Variable; readonly before: Value; readonly then: Value }[] = [];
  for (const { variable, value: before } of state.variables) {
    if (!bindings.isCaptured(variable) || !bindings.isChanged(variable)) continue;
    const then =
      before.kind === 'literal' || before.kind === 'nil'
        ? unknown(`${variable.name}@${it.idOf(fn)}`)
        : it.origins.writes.changeable(before);
    if (then.key === before.key) continue;
    later = later.set(variable, then);
    changed.push({ variable, before, then });
  }
  if (changed.length === 0) return execute(state);
  // What goes on at once finds them as they were.
  return execute(later).map((o) => ({
    ...o,
    state: changed.reduce(
      (s, { variable, before, then }) => (s.get(variable)?.key === then.key ? s.set(variable, before) : s),
      o.state,
    ),
  }));
}

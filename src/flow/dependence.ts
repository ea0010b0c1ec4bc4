import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { oncePer } from '../memo.js';
import { isWritten, someNode, walk } from '../model/bindings.js';
import { isCount, stepAt, isCounter } from '../model/counters.js';
import { guardedBy, remediesIn } from '../model/recovery.js';
import { isRecorder } from '../model/sinks.js';
import {
  memberName,
  unwrapped,
  wrapped,
  isComparison,
  spelledPath,
  isCalled,
  isFunction,
} from '../model/syntax.js';
import { byText, errorsIn, type Unknown, union, unknown, undefinedValue } from '../model/value.js';
import { sourceOf } from './aliases.js';
import { evaluate } from './expressions.js';
import type { Interpreter, Variable } from './interpreter.js';
import { type Outcome, valued } from './outcome.js';
import { contains } from './sites.js';
import type { State } from './state.js';

/*
 * A condition that the analysis cannot decide goes both ways. That proves something only where the answer does not depend on the error:
 * otherwise the program may take just the right way for each row. So such a condition judges the error, and nothing is reported for it.
 */

/** A variable or `this` where it is used, with the fields that are taken of it there. */
export interface Access {
  /** Undefined for `this`. */
  readonly root: Variable | undefined;
  readonly path: readonly string[];
  /** The root with its fields. */
  readonly node: TSESTree.Node;
}

/**
 * The errors on which an undecided condition depends: it is computed from them (data dependence), or from what their handlers have
 * changed (control dependence).
 *
 * @param answer - What the condition has given.
 */
export function dependedOn(
  it: Interpreter,
  state: State,
  condition: TSESTree.Node,
  answer: Unknown,
): readonly string[] {
  const errors = state.factsOf('error').filter(([id, { judged }]) => !judged && it.sourceOf(id)?.table);
  if (errors.length === 0 || answer.isTraced === true) return [];
  const node = condition.type === T.SwitchCase ? condition.parent.discriminant : condition;
  if (renewsForRetry(it, node)) return errors.map(([id]) => id);
  const reads = readBy(it, state, node);
  const hasLimit = (): boolean => isThreshold(it, it.origins.bindings.spelledOut(node));
  const isComputedFrom = (error: string): boolean =>
    reads.some((read) => {
      const value = read.root && state.get(read.root);
      if (!value || !errorsIn(value).includes(error)) return false;
      if (value.kind === 'error' || value.kind === 'error-field')
        return !answer.judged.includes(byText(error)) && !isText(read);
      // What is not among an object's own fields may be one of an error that was spread into it.
      if (value.kind === 'object' && read.path[0] !== undefined)
        return (
          !value.fields.has(read.path[0]) &&
          [...value.fields].some(([name, { kind }]) => name.startsWith('...') && kind === 'error')
        );
      return (
        !hasLimit() &&
        (value.kind !== 'unknown' || (!answer.judged.includes(byText(error)) && !sourceOf(it, read.root)))
      );
    });
  const isLeftBy = (handler: TSESTree.Node): boolean =>
    !it.handling.some((active) => active.node === handler) &&
    !hasLimit() &&
    changedBy(handler, it).some(
      // In the same loop, what a handler counts or keeps is about the next turn.
      (change) =>
        reads.some((read) => overlap(change, read)) &&
        (stops(change) || !it.loops.some((loop) => contains(loop, handler))),
    );
  // What a handler has thrown in an error's place may tell of that error, by what it was given in a way that is not followed.
  const isReplacedBy = (handler: TSESTree.Node): boolean =>
    !it.handling.some((active) => active.node === handler) &&
    reads.some(({ root }) =>
      errorsIn((root && state.get(root)) ?? undefinedValue).some((id) => !it.sourceOf(id)?.table),
    ) &&
    throwsIn(handler, it);
  // Also on the way on which a default has taken the text's place: `/busy/.test(error.cause?.message ?? '')`.
  const asksTextOf = (error: string): boolean =>
    unwrapped(node).type !== T.MemberExpression &&
    reads.some((read) => {
      const value = read.root && state.get(read.root);
      return value?.kind === 'error' && value.error === error && isText(read);
    });
  return errors.flatMap(([id, { handler }]) => {
    if (isComputedFrom(id) || (handler && (isLeftBy(handler) || isReplacedBy(handler)))) return [id];
    return asksTextOf(id) ? [byText(id)] : [];
  });
}

/**
 * Evaluates what becomes the value of something larger as it is: a last operand, a branch of `?:`, a function's result. Of
 * `error.retriable && attempt < 3` only the second part is undecided, and that does not depend on the error.
 */
export function traced(it: Interpreter, node: TSESTree.Node, state: State): readonly Outcome[] {
  return evaluate(it, node, state).map((o) => {
    const { value } = o;
    if (
      o.how !== 'value' ||
      value.kind !== 'unknown' ||
      value.isTraced === true ||
      o.state.factsOf('error').length === 0
    )
      return o;
    const judged = union(value.judged, dependedOn(it, o.state, node, value));
    return valued(o.state, {
      ...value,
      ...unknown(value.text, value.varies, value.holds, judged),
      isTraced: true,
    });
  });
}

/** The errors whose handlers have set a status that some code behind them reads: `catch { ok = false; } return ok;`. */
export function flaggedIn(it: Interpreter, state: State, code: TSESTree.Node): readonly string[] {
  return state.factsOf('error').flatMap(([id, { handler, surfaced }]) => {
    if (surfaced || !handler || handler.range[1] > code.range[0]) return [];
    const isStatus = ({ node: { parent } }: Access): boolean =>
      parent?.type === T.MemberExpression
        ? memberName(parent) === 'push'
        : parent?.type === T.AssignmentExpression &&
          parent.operator === '=' &&
          it.origins.valueOf(parent.right).kind === 'literal';
    const flags = changedBy(handler, it).filter(isStatus);
    return flags.some((flag) => readBy(it, state, code).some((read) => read.root && overlap(flag, read)))
      ? [id]
      : [];
  });
}

/** The errors in the lists that some code reads. */
export function listedIn(state: State, code: TSESTree.Node): readonly string[] {
  return state.variables.flatMap(({ variable, value }) =>
    value.kind === 'list' &&
    !value.plain &&
    variable.references.some(({ identifier }) => contains(code, identifier) && isIndexed(identifier))
      ? errorsIn(value)
      : [],
  );
}

function isIndexed(list: TSESTree.Node): boolean {
  const { parent } = wrapped(list);
  return parent?.type === T.MemberExpression && parent.computed;
}

/** What an expression reads, by whatever constants and parameters. */
export function readBy(it: Interpreter, state: State, expression: TSESTree.Node): readonly Access[] {
  const reads: Access[] = [];
  const expressions = new Set([expression]);
  // A set is gone through to its end, with what is added meanwhile.
  for (const node of expressions) {
    for (const access of accessesIn(node, it)) {
      reads.push(access);
      const { root } = access;
      const kind = root && state.get(root)?.kind;
      if (
        !root ||
        !it.origins.bindings.isLocal(root) ||
        kind === 'error' ||
        kind === 'api' ||
        kind === 'function'
      )
        continue;
      const source = sourceOf(it, root);
      if (source && isText({ ...access, path: source.path })) continue;
      if (
        source &&
        (kind !== 'object' || access.path.length === 0 || source.node.type !== T.ObjectExpression)
      )
        expressions.add(source.node);
    }
  }
  return reads;
}

/** The variables, and `this`, that some code uses. */
export const accessesIn = oncePer((code: TSESTree.Node, it: Interpreter): readonly Access[] => {
  const found: Access[] = [];
  walk(code, it.sourceCode.visitorKeys, (at) => {
    const root = it.origins.bindings.variableOf(at);
    if (root ? root.defs.length === 0 : at.type !== T.ThisExpression) return;
    const path: string[] = [];
    let node = wrapped(at);
    for (
      let { parent } = node;
      parent?.type === T.MemberExpression && parent.object === node;
      { parent } = node
    ) {
      const name = memberName(parent);
      if (name === undefined || isCalled(parent) || isCount(parent)) break;
      path.push(name);
      node = wrapped(parent);
    }
    found.push({ root, path, node });
  });
  return found;
});

/** Whether only the text of an error is read, which every error has. */
const isText = ({ path, node: { parent } }: Access): boolean =>
  path.includes('message') ||
  path.includes('stack') ||
  parent?.type === T.TemplateLiteral ||
  (parent?.type === T.CallExpression && spelledPath(parent.callee).join() === 'String');

/** What a handler assigns, or tells something by a method that is no logger's. What changes an item changes its list. */
const changedBy = oncePer((handler: TSESTree.Node, it: Interpreter): readonly Access[] => {
  if (handler.type === T.CallExpression) return [];
  return accessesIn(handler, it).flatMap((access) => {
    const { root, node, path } = access;
    const member =
      node.parent?.type === T.MemberExpression && node.parent.object === node ? node.parent : undefined;
    const isTold =
      member !== undefined &&
      (root !== undefined || path.length > 0) &&
      isCalled(member) &&
      (wrapped(member.parent).parent?.type === T.ExpressionStatement ||
        (member.parent.parent === handler && stops(access))) &&
      !isRecorder(spelledPath(member), it.settings);
    if ((!isTold && !isWritten(member ?? node)) || stepAt(node)?.isUp === false) return [];
    const loop = root?.defs[0]?.parent?.parent;
    return loop?.type === T.ForOfStatement ? [access, ...accessesIn(loop.right, it)] : [access];
  });
});

/** Whether a handler throws something else than what it has got. */
const throwsIn = oncePer((handler: TSESTree.Node, { sourceCode, origins }: Interpreter): boolean =>
  someNode(handler, sourceCode.visitorKeys, (node) => {
    if (node.type !== T.ThrowStatement) return false;
    return origins.bindings.variableOf(node.argument)?.defs[0]?.node !== handler;
  }),
);

/** Whether a change is one by which a loop is told to end: `job.running = false`, `controller.abort()`. */
const stops = ({ node: { parent }, path }: Access): boolean =>
  parent?.type === T.MemberExpression
    ? /^(abort|stop|cancel)$/.test(memberName(parent) ?? '')
    : path.length > 0 &&
      parent?.type === T.AssignmentExpression &&
      parent.operator === '=' &&
      parent.right.type === T.Literal;

/** Whether two accesses may be of the same thing, or one of a part of the other. */
export const overlap = (a: Access, b: Access): boolean =>
  a.root === b.root && a.path.every((name, index) => (b.path[index] ?? name) === name);

/** Whether a condition lets every attempt but the first one begin with a remedy: `if (attempt > 0) await renew()`. */
function renewsForRetry(it: Interpreter, condition: TSESTree.Node): boolean {
  if (it.turns.length === 0 || it.handledInFrame.length > 0) return false;
  const node = it.origins.bindings.spelledOut(condition);
  const [count, first] = isComparison(node) ? [node.left, node.right] : [node];
  const variable = it.origins.bindings.variableOf(count);
  return (
    variable !== undefined &&
    (first
      ? first.type === T.Literal && (first.value === 0 || first.value === 1)
      : isCounter(variable) || variable.defs.some((one) => isFunction(one.node))) &&
    [true, false].some((answer) =>
      guardedBy(it.origins, condition, answer).some((code) => remediesIn(code, it.origins).has('create')),
    )
  );
}

/** Whether a condition asks if a number has reached a limit, and not if there is anything: it lets the first failure pass. */
function isThreshold(it: Interpreter, node: TSESTree.Node): boolean {
  if (!isComparison(node)) return false;
  const sides = [node.left, node.right].map(unwrapped);
  if (sides.some((side) => side.type === T.Literal && (side.value === 0 || side.value === ''))) return false;
  return (
    /^[<>]/.test(node.operator) ||
    someNode(node, it.sourceCode.visitorKeys, (at) => {
      const variable = it.origins.bindings.variableOf(at);
      return variable ? isCounter(variable) : isCount(at);
    })
  );
}

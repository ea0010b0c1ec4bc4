import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { isWritten, someNode } from './bindings.js';
import { stepAt } from './counters.js';
import type { Origins } from './origins.js';
import { isRecorder } from './sinks.js';
import {
  enclosingFunction,
  isFunction,
  isLoop,
  isSamePlace,
  memberName,
  spelledPath,
  unwrapped,
} from './syntax.js';

/*
 * The offset of the first record that was not processed is the position to send, as it is. One more would skip that record.
 */

/** Whether the file takes the offset of a record before it has come to that record. */
export const takesUnprocessedOffset = (origins: Origins): boolean =>
  (origins.index.names.get('offset') ?? []).some(({ parent: field }) => {
    if (field?.type !== T.MemberExpression || isWritten(field)) return false;
    const calls = around(field).filter((node) => node.type === T.CallExpression);
    if (calls.some(({ callee }) => isRecorder(spelledPath(callee), origins.settings))) return false;
    const record = unwrapped(field.object);
    return (
      isBehindCursor(origins, origins.bindings.spelledOut(record)) ||
      isHeadOfQueue(origins, origins.bindings.spelledOut(record)) ||
      isWhereLoopStops(origins, record) ||
      isLookedAhead(origins, record) ||
      (calls.length > 0 && isKeptForLater(origins, record))
    );
  });

/** The nodes around one in its function, from the inside out. */
function around(node: TSESTree.Node): readonly TSESTree.Node[] {
  const all: TSESTree.Node[] = [];
  for (let at = node.parent; at && !isFunction(at); at = at.parent) all.push(at);
  return all;
}

/** Whether a record is the one at which a counter stands that a loop before it has moved on: `records[sent]`. */
function isBehindCursor({ bindings }: Origins, record: TSESTree.Node): boolean {
  const cursor =
    record.type === T.MemberExpression && record.computed && bindings.variableOf(record.property);
  if (!cursor) return false;
  const steps = cursor.references.filter(({ identifier }) => stepAt(identifier));
  return (
    steps.length > 0 &&
    steps.every(
      ({ identifier }) =>
        stepAt(identifier)?.isUp === true &&
        around(identifier).some((node) => isLoop(node) && node.range[1] <= record.range[0]),
    )
  );
}

/** Whether a record is the first that is left in a list from which those before it were taken: `pending[0]` behind `pending.shift()`. */
function isHeadOfQueue({ index }: Origins, record: TSESTree.Node): boolean {
  if (record.type !== T.MemberExpression || memberName(record) !== '0') return false;
  return [...(index.names.get('shift') ?? []), ...(index.names.get('splice') ?? [])].some(
    ({ parent: taking }) =>
      taking?.type === T.MemberExpression &&
      taking.range[1] <= record.range[0] &&
      isSamePlace(taking.object, record.object),
  );
}

/** Whether a record is read where a loop stops before its work: `if (isFull) { next = record.offset; break; }`. */
function isWhereLoopStops({ bindings }: Origins, record: TSESTree.Node): boolean {
  const loop = bindings.variableOf(record)?.defs[0]?.parent?.parent;
  const [guard, work] =
    loop?.type === T.ForOfStatement && loop.body.type === T.BlockStatement ? loop.body.body : [];
  if (!work || guard?.type !== T.IfStatement || guard.consequent.type !== T.BlockStatement) return false;
  return (
    around(record).includes(guard.consequent) &&
    /^(Break|Return)Statement$/.test(guard.consequent.body.at(-1)?.type ?? '')
  );
}

/** Whether a record is taken out of a list behind another one, for its position alone: `const [record, next] = records`. */
function isLookedAhead(origins: Origins, record: TSESTree.Node): boolean {
  const variable = origins.bindings.variableOf(record);
  const name = variable?.identifiers[0];
  if (!variable || name?.parent.type !== T.ArrayPattern) return false;
  return name.parent.elements.indexOf(name) > 0 && usesOfContents(origins, variable).length === 0;
}

/**
 * Whether a record only ends what was gathered before it, as the first one of a new window does, and is taken up behind that:
 * `if (isNew(record)) await flush(record.offset); window.push(record);`.
 */
function isKeptForLater(origins: Origins, record: TSESTree.Node): boolean {
  const variable = origins.bindings.variableOf(record);
  const guard = around(record).findLast((node) => node.type === T.IfStatement);
  if (!variable || !guard || guard.alternate) return false;
  const { consequent } = guard;
  const last = consequent.type === T.BlockStatement ? consequent.body.at(-1) : consequent;
  if (last && /^(Return|Continue|Throw)Statement$/.test(last.type)) return false;
  const uses = usesOfContents(origins, variable);
  return uses.length > 0 && uses.every(({ range }) => range[0] >= guard.range[1]);
}

/** Where something is done with a record, or with constants that are computed from it: not what is only asked or written down. */
function usesOfContents(origins: Origins, record: TSESLint.Scope.Variable): readonly TSESTree.Node[] {
  const { sourceCode, settings } = origins;
  const uses: TSESTree.Node[] = [];
  const variables = new Set([record]);
  // A set is gone through to its end, with what is added meanwhile.
  for (const { references } of variables)
    for (const { identifier } of references.filter((reference) => reference.isRead())) {
      const { parent } = identifier;
      if (parent.type === T.MemberExpression && /^(offset|partition|topic)$/.test(memberName(parent) ?? ''))
        continue;
      const path = around(identifier);
      if (
        path.some((node) => node.type === T.CallExpression && isRecorder(spelledPath(node.callee), settings))
      )
        continue;
      const whole = path.find(({ type }) => type === T.VariableDeclarator || type.endsWith('Statement'));
      if (whole?.type === T.IfStatement) continue;
      const isComputed =
        whole?.type === T.VariableDeclarator &&
        enclosingFunction(whole) === enclosingFunction(record.identifiers[0] ?? whole) &&
        !someNode(whole, sourceCode.visitorKeys, ({ type }) => type === T.AwaitExpression);
      if (!isComputed) uses.push(identifier);
      else for (const made of sourceCode.scopeManager?.getDeclaredVariables(whole) ?? []) variables.add(made);
    }
  return uses;
}

/*
 * TypeScript narrows a variable to the values that can reach a use. A fix that removes one of them can
 * therefore break code that it does not touch:
 *
 *   let how: 'first' | 'retried' = 'first';
 *   try { await send(); } catch { how = 'retried'; await send(); }
 *   return how === 'retried'; // Without the retry, the two sides have no overlap.
 *
 * The same holds for the inferred result of a function that loses a `return`.
 */
import { contains, enclosingCatch, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { hasType, isAbsentValue, isLoop } from '../../support/syntax/node-kinds.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';
import { variableOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { FixContext, Source } from '../candidate.ts';
import { isKept, namesWrittenBy, type Change } from '../editing/change.ts';
import { siblingsAfter } from '../editing/statements.ts';

interface Definition {
  readonly target: TSESTree.Node;
  /** Null for a declaration without a value. */
  readonly value: TSESTree.Node | null;
}

function definitionAt(node: TSESTree.Node): Definition | undefined {
  if (node.type === T.VariableDeclarator) return { target: node.id, value: node.init };
  return node.type === T.AssignmentExpression && /^(?:\?\?|\|\||&&)?=$/.test(node.operator)
    ? { target: node.left, value: node.right }
    : undefined;
}

/** The types that an assignment does not narrow. */
const WIDE_TYPES = [T.TSNumberKeyword, T.TSStringKeyword, T.TSUnknownKeyword, T.TSAnyKeyword, T.TSArrayType];

/** Whether a declaration such as `let delay = 100` or `let error: unknown` gives a fixed type. */
function hasFixedType({ target, value }: Definition): boolean {
  if (target.parent?.type !== T.VariableDeclarator || target.type !== T.Identifier) return false;
  const type = target.typeAnnotation?.typeAnnotation;
  if (!value) return hasType(type, [T.TSUnknownKeyword, T.TSAnyKeyword]);
  return type
    ? hasType(type, WIDE_TYPES)
    : value.type === T.Literal && ['number', 'string'].includes(typeof value.value);
}

/** Whether a value can select one member of a union: `'first'`, `Attempt.First` or `{ kind: 'sent' }`. */
const isLiteralLike = (value: TSESTree.Node | null): boolean =>
  !value ||
  isAbsentValue(value) ||
  hasType(unwrapped(value), [T.Literal, T.MemberExpression, T.ObjectExpression]);

/** Whether a narrower type could break a use: the value is compared, called, read from or copied. */
function needsWideType(use: TSESTree.Node): boolean {
  const { parent } = use;
  if (parent?.type === T.BinaryExpression) return ![parent.left, parent.right].some(isAbsentValue);
  if (parent?.type === T.MemberExpression) return parent.object === use;
  if (parent?.type === T.CallExpression) return parent.callee === use;
  return hasType(parent, [
    T.SwitchStatement,
    T.TSNonNullExpression,
    T.TSAsExpression,
    T.VariableDeclarator,
    T.SpreadElement,
    T.ForOfStatement,
  ]);
}

/** Whether a use is a part of a result whose type is inferred. */
function isInferredResult(use: TSESTree.Node): boolean {
  const { parent } = use;
  if (parent && hasType(parent, [T.Property, T.ObjectExpression])) return isInferredResult(parent);
  return parent?.type === T.ReturnStatement && !enclosingFunction(use)?.returnType;
}

/**
 * Whether a change keeps an assignment from reaching the later code. It deletes the assignment, or changes
 * where its handler leads: by a new `throw`, or by removing an `if` in the handler or a loop around it.
 */
function isCutOff(source: Source, target: TSESTree.Node, change: Change): boolean {
  if (!isKept(target, change)) return true;
  const handler = enclosingCatch(target);
  if (!handler) return false;
  const edits = change.filter(({ range }) => range[0] < handler.range[1] && handler.range[0] < range[1]);
  return (
    namesWrittenBy(edits).has('throw') ||
    nodesIn(source, handler).some((node) => node.type === T.IfStatement && !isKept(node, change)) ||
    source.getAncestors(handler).some((node) => isLoop(node) && !isKept(node, change))
  );
}

/**
 * Whether code is in a handler, or in the statements after its loop that end in a `throw`. A fix moves those
 * into the handler.
 */
function endsUpIn(source: Source, handler: TSESTree.Node, code: TSESTree.Node): boolean {
  const loop = source.getAncestors(handler).findLast(isLoop);
  const rest = loop ? siblingsAfter(loop) : [];
  const givingUp = rest.at(-1)?.type === T.ThrowStatement ? rest : [];
  return [handler, ...givingUp].some((node) => contains(node, code));
}

/** What an expression refers to: its variable, or for a field its text, such as `'this.state'`. */
const referentOf = (source: Source, node: TSESTree.Node): unknown =>
  node.type === T.MemberExpression ? source.getText(node) : variableOf(source, node);

/** Whether a definition that remains gives its variable a type that includes a lost value. */
function coversValue(source: Source, remaining: Definition, lostValue: TSESTree.Node | null): boolean {
  if (hasFixedType(remaining) || !isLiteralLike(remaining.value)) return true;
  return !!lostValue && !!remaining.value && source.getText(remaining.value) === source.getText(lostValue);
}

/** Whether a variable or a field loses one of its values, and a remaining use needs the wider type. */
function narrowsVariable(source: Source, nodes: readonly TSESTree.Node[], change: Change): boolean {
  const definitions = nodes.flatMap((node) => definitionAt(node) ?? []);
  const lost = definitions.filter(
    ({ target }) => referentOf(source, target) && isCutOff(source, target, change),
  );

  return lost.some(({ target, value }) => {
    const isSame = (node: TSESTree.Node): boolean =>
      node.type === target.type && referentOf(source, node) === referentOf(source, target);
    const remaining = definitions.filter((other) => isSame(other.target) && !lost.includes(other));
    if (remaining.length === 0 || remaining.some((other) => coversValue(source, other, value))) return false;

    // An assignment that stays in its handler still reaches the uses after it there.
    const handler = isKept(target, change) ? enclosingCatch(target) : undefined;
    const isStillReached = (use: TSESTree.Node): boolean =>
      !!handler && use.range[0] > target.range[0] && endsUpIn(source, handler, use);
    const reads = nodes
      .filter((node) => isSame(node) && isKept(node, change))
      .filter((use) => !definitions.some((definition) => definition.target === use));

    const isNeverAssigned = remaining.every((other) => !other.value); // only `let result;` remains
    return reads
      .filter((use) => !isStillReached(use))
      .some((use) => isNeverAssigned || needsWideType(use) || isInferredResult(use));
  });
}

/** Whether a function with an inferred result loses a literal one, as in `return 'retried'`. */
function narrowsResult(source: Source, nodes: readonly TSESTree.Node[], change: Change): boolean {
  const results = nodes.flatMap((node) => (node.type === T.ReturnStatement ? (node.argument ?? []) : []));
  const kept = results.filter((result) => isKept(result, change)).map((result) => source.getText(result));
  return results.some(
    (result) =>
      isInferredResult(result) &&
      isLiteralLike(result) &&
      // A lone `true` widens to `boolean`, and any type may be compared with null.
      !/^(?:true|false|null|undefined)$/.test(source.getText(result)) &&
      !kept.includes(source.getText(result)),
  );
}

/** Whether a change may narrow a type on which the remaining code depends. */
export function mayNarrowType({ sourceCode: source, target, finding }: FixContext, change: Change): boolean {
  if (!target.isTyped) return false;
  const units = new Set([finding.node, finding.call].map(enclosingFunction));
  return [...units].some((unit) => {
    const nodes = nodesIn(source, unit ?? source.ast).filter((node) => enclosingFunction(node) === unit);
    return narrowsVariable(source, nodes, change) || narrowsResult(source, nodes, change);
  });
}

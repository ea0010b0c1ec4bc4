import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import type { FunctionNode } from '../../support/syntax/node-kinds.ts';
import { parametersOf } from '../../support/syntax/parameters.ts';
import { lastNameOf } from '../../support/syntax/static-name.ts';
import { isWritten } from '../../support/syntax/usage.ts';
import { usesOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { Source } from '../candidate.ts';
import { inserted, replaced, type Change, type Edit } from './change.ts';

/** The names of all identifiers in a node. */
export const namesIn = (source: Source, node: TSESTree.Node): Set<string> =>
  new Set(nodesIn(source, node).flatMap((part) => (part.type === T.Identifier ? part.name : [])));

/** Replaces a use of a variable, also in a shorthand property. */
export function substituted(use: TSESTree.Node, text: string): Edit {
  const isShorthand = use.parent?.type === T.Property && use.parent.shorthand && lastNameOf(use) !== text;
  return replaced(use.range, isShorthand ? `${lastNameOf(use) ?? ''}: ${text}` : text);
}

/** The names that say that a parameter is not used. */
const UNUSED = /^(?:_|ignored?$|unused$)/;

/** A name for a caught error that a node does not use. */
function freeErrorName(source: Source, node: TSESTree.Node): string {
  const taken = namesIn(source, node);
  let name = taken.has('error') ? 'err' : 'error';
  for (let number = 2; taken.has(name); number++) name = `error${number}`;
  return name;
}

/** Whether a node in `using` refers to a variable that a node in `declaring` declares. */
export const sharesVariables = (
  source: Source,
  declaring: readonly TSESTree.Node[],
  using: readonly TSESTree.Node[],
): boolean =>
  declaring
    .flatMap((statement) => source.getDeclaredVariables(statement))
    .flatMap(({ references }) => references)
    .some(({ identifier }) => using.some((statement) => contains(statement, identifier)));

/**
 * The name of the caught error. For `catch {` or `catch (_)`, also the edit that gives it a name. Undefined
 * if the error is destructured or reassigned.
 */
export function namedErrorOf(
  source: Source,
  handler: TSESTree.CatchClause | FunctionNode,
): { readonly name: string; readonly binding: Change } | undefined {
  const isClause = handler.type === T.CatchClause;
  const param = isClause ? handler.param : parametersOf(handler)[0];
  // `catch {` or `() => …`
  if (!param) {
    const name = freeErrorName(source, handler);
    // The name goes after the keyword `catch`, or after the function's opening parenthesis.
    const before = source.getFirstToken(handler, ({ value }) => isClause || value === '(');
    return before
      ? { name, binding: [inserted(before.range[1], isClause ? ` (${name})` : name)] }
      : undefined;
  }
  if (param.type !== T.Identifier) return undefined;
  const { name } = param;
  if (UNUSED.test(name) && !namesIn(source, handler.body).has(name)) {
    const free = freeErrorName(source, handler);
    return { name: free, binding: [replaced([param.range[0], param.range[0] + name.length], free)] };
  }
  const isShadowed = (node: TSESTree.Node): boolean =>
    node.type === T.VariableDeclarator && lastNameOf(node.id) === name;
  const isChanged = usesOf(source, param).some(isWritten) || nodesIn(source, handler.body).some(isShadowed);
  return isChanged ? undefined : { name, binding: [] };
}

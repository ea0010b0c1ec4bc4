import { AST_NODE_TYPES as T, type Source, type TSESLint, type TSESTree } from './estree.ts';
import { unwrapped } from './unwrapped.ts';
import { hasType } from './node-kinds.ts';

export type ScopeVariable = TSESLint.Scope.Variable;

/** The variable that the file declares under a name, as seen from a node. */
export function variableNamed(source: Source, name: string, from: TSESTree.Node): ScopeVariable | undefined {
  for (let scope: TSESLint.Scope.Scope | null = source.getScope(from); scope; scope = scope.upper) {
    const variable = scope.set.get(name);
    if (variable?.defs.length) return variable;
  }
  return undefined;
}

/**
 * The declared variable that an identifier defines or refers to; undefined for property names, globals and
 * other nodes.
 */
export function variableOf(source: Source, node: TSESTree.Node): ScopeVariable | undefined {
  if (node.type !== T.Identifier) return undefined;
  for (let scope: TSESLint.Scope.Scope | null = source.getScope(node); scope; scope = scope.upper) {
    const variable = scope.set.get(node.name);
    if (
      variable?.defs.length &&
      (variable.identifiers.includes(node) || variable.references.some((use) => use.identifier === node))
    ) {
      return variable;
    }
  }
  return undefined;
}

/** Whether nothing in the file shadows a global name at a node. */
export const isGlobalName = (source: Source, name: string, from: TSESTree.Node): boolean =>
  variableNamed(source, name, from) === undefined;

/** The global that an expression names, `setTimeout` or `JSON.parse`; undefined for any other expression. */
export function globalPathOf(source: Source, expression: TSESTree.Node): string | undefined {
  const node = unwrapped(expression);
  if (node.type === T.Identifier) return isGlobalName(source, node.name, node) ? node.name : undefined;
  if (node.type !== T.MemberExpression || node.computed) return undefined;
  const owner = globalPathOf(source, node.object);
  return owner && `${owner}.${node.property.name}`;
}

/** Whether a variable is assigned after its declaration. */
export const isReassigned = ({ references }: ScopeVariable): boolean =>
  references.some((use) => use.isWrite() && use.init !== true);

/** Whether a variable is declared by an `export` statement. */
export const isDeclaredAsExport = ({ defs }: ScopeVariable): boolean =>
  defs.some(({ name, node }) => {
    const declaration = node.type === T.VariableDeclarator ? node.parent : node;
    // The node of a parameter's definition is its function, which may be exported.
    const isOwnName = node.type === T.VariableDeclarator || ('id' in node && node.id === name);
    return isOwnName && hasType(declaration.parent, [T.ExportNamedDeclaration, T.ExportDefaultDeclaration]);
  });

/** The initialiser of a variable that is never reassigned. */
export function initialiserOf(variable: ScopeVariable | undefined): TSESTree.Node | undefined {
  const declarator = variable?.defs[0]?.node;
  if (!variable || declarator?.type !== T.VariableDeclarator || declarator.id.type !== T.Identifier) {
    return undefined;
  }
  return isReassigned(variable) ? undefined : (declarator.init ?? undefined);
}

/** The initialiser of a constant, or the expression itself. */
export const resolved = (source: Source, node: TSESTree.Node): TSESTree.Node =>
  unwrapped(initialiserOf(variableOf(source, unwrapped(node))) ?? node);

/** The references to the variable of a name, apart from its initialisation. */
export const usesOf = (source: Source, name: TSESTree.Node | null | undefined): TSESTree.Node[] =>
  (name && variableOf(source, name))?.references.flatMap(({ init, identifier }) =>
    init ? [] : identifier,
  ) ?? [];

export const isParameter = (source: Source, node: TSESTree.Node): boolean =>
  String(variableOf(source, node)?.defs[0]?.type) === 'Parameter';

/** Whether an expression is a call of `Promise.reject`. */
export const isRejection = (source: Source, value: TSESTree.Node | null): boolean =>
  value?.type === T.CallExpression && globalPathOf(source, value.callee) === 'Promise.reject';

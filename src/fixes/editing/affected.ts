/* The code that a change deletes, and the declarations that lose a use with it. */
import { firstIndexWhere } from '../../support/first-index.ts';
import { contains, enclosingClass } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { memberName, staticName } from '../../support/syntax/static-name.ts';
import { isDeclaredAsExport, isParameter, variableOf } from '../../support/syntax/variables.ts';
import { childrenOf, nodesIn } from '../../support/syntax/walk.ts';
import type { Source } from '../candidate.ts';
import { LOG_LEVELS } from '../effects.ts';
import { isKept, namesWrittenBy, type Change } from './change.ts';

/** The children of a node that overlap an edit of a change. */
export function childrenTouchedBy(source: Source, change: Change, node: TSESTree.Node): TSESTree.Node[] {
  // A file can have thousands of statements, and each change touches few.
  const statementsAt = (body: readonly TSESTree.Node[], [start, end]: TSESTree.Range): TSESTree.Node[] =>
    body.slice(
      firstIndexWhere(body, ({ range }) => range[1] > start),
      firstIndexWhere(body, ({ range }) => range[0] >= end),
    );
  if (node.type === T.Program) {
    return [...new Set(change.flatMap(({ range }) => statementsAt(node.body, range)))];
  }
  return childrenOf(node, source.visitorKeys).filter(({ range }) =>
    change.some((edit) => edit.range[0] < range[1] && range[0] < edit.range[1]),
  );
}

/** The nodes that overlap an edit of a change. */
export const nodesTouchedBy = (
  source: Source,
  change: Change,
  tree: TSESTree.Node = source.ast,
): TSESTree.Node[] =>
  childrenTouchedBy(source, change, tree).flatMap((node) => [node, ...nodesTouchedBy(source, change, node)]);

/** The simple statements that a change deletes. */
export const statementsDeletedBy = (source: Source, change: Change): TSESTree.Node[] =>
  nodesTouchedBy(source, change).filter(
    (node) =>
      [
        T.ExpressionStatement,
        T.ReturnStatement,
        T.ThrowStatement,
        T.BreakStatement,
        T.ContinueStatement,
      ].includes(node.type) && !source.getTokens(node).some((token) => isKept(token, change)),
  );

/** A variable, an import, a type or a private member. */
export interface Declaration {
  readonly name: TSESTree.Node;
  readonly uses: readonly TSESTree.Node[];
  /**
   * `noUnusedLocals` rejects an unused local or private member, such as a logger. Parameters and the names
   * beside `...rest` are exempt.
   */
  readonly kind: 'local' | 'exempt';
  /** The removed use of a private member, if it looks like logging: `this.logger.warn`. */
  readonly logFunction?: TSESTree.Node | undefined;
}

function variableAt(source: Source, use: TSESTree.Node): Declaration | undefined {
  const variable = variableOf(source, use);
  const [definition] = variable?.defs ?? [];
  // A global has no declaration, other files may use an export, and the simplifier handles `catch (error)`.
  if (!variable || !definition || isDeclaredAsExport(variable) || definition.node.type === T.CatchClause) {
    return undefined;
  }
  const { name, node } = definition;
  const pattern = name.parent.parent;
  const hasRest = pattern?.type === T.ObjectPattern && pattern.properties.at(-1)?.type === T.RestElement;
  // A function that only calls itself still counts as unused.
  const isSelfReference = (reference: TSESTree.Node): boolean =>
    'id' in node && node.id === name && contains(node, reference);
  return {
    name,
    uses: variable.references.flatMap(({ init, identifier }) =>
      init || isSelfReference(identifier) ? [] : identifier,
    ),
    kind: hasRest || isParameter(source, name) ? 'exempt' : 'local',
  };
}

/** The key of a private member of a class, or the name of a private parameter property. */
function privateKeyOf(member: TSESTree.Node): TSESTree.Node | undefined {
  if (member.type === T.TSParameterProperty && member.accessibility === 'private') {
    return member.parameter.type === T.AssignmentPattern ? member.parameter.left : member.parameter;
  }
  if (member.type !== T.PropertyDefinition && member.type !== T.MethodDefinition) return undefined;
  return member.accessibility === 'private' || member.key.type === T.PrivateIdentifier
    ? member.key
    : undefined;
}

function privateMemberAt(source: Source, { parent: access }: TSESTree.Node): Declaration | undefined {
  const owner = access?.type === T.MemberExpression ? enclosingClass(access) : undefined;
  if (!owner || access?.type !== T.MemberExpression) return undefined;
  const nodes = nodesIn(source, owner.body);
  const name = nodes.map(privateKeyOf).find((key) => key && staticName(key, false) === memberName(access));
  const uses = nodes.filter(
    (node) => node.type === T.MemberExpression && memberName(node) === memberName(access),
  );
  const isLogger =
    access.parent.type === T.MemberExpression && LOG_LEVELS.test(memberName(access.parent) ?? '');
  return name && { name, uses, kind: 'local', logFunction: isLogger ? access.parent : undefined };
}

/** The declarations that stay and of which a change removes a use, each with its remaining uses. */
export function affectedBy(source: Source, change: Change): Declaration[] {
  const written = namesWrittenBy(change);
  const affected = new Map<TSESTree.Node, Declaration>();
  for (const node of nodesTouchedBy(source, change)) {
    if (node.type !== T.Identifier && node.type !== T.PrivateIdentifier) continue;
    if (isKept(node, change) || written.has(node.name)) continue; // the use stays, or is written anew
    const found = variableAt(source, node) ?? privateMemberAt(source, node);
    if (found && isKept(found.name, change)) {
      affected.set(found.name, { ...found, uses: found.uses.filter((use) => isKept(use, change)) });
    }
  }
  return [...affected.values()];
}

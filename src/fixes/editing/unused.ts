/* Removes the imports, counters and helpers that a change leaves unused. */
import { oncePer } from '../../cache/memoize.js';
import { contains, enclosingFunction } from '../../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { isFunction } from '../../syntax/node-kinds.js';
import { isDeclaredAsExport, type Variable } from '../../syntax/variables.js';
import type { FixContext, Source } from '../candidate.js';
import { isInert, NO_OPERATIONS } from '../preconditions/effects.js';
import { inserted, isConsistent, isKept, namesWrittenBy, removed, spanOf, type Change } from './change.js';
import { listOf, losesComment, removedWithLine } from './statements.js';

const referencesIn = oncePer(
  ({ scopeManager }: Source) => scopeManager?.scopes.flatMap((one) => one.references) ?? [],
);

/** The variables of which a change removes a use, with the uses that remain. */
function affectedBy(source: Source, change: Change): Map<Variable, TSESTree.Node[]> {
  const [[start, end], written] = [spanOf(change), namesWrittenBy(change)];
  const affected = new Map<Variable, TSESTree.Node[]>();
  for (const { identifier, resolved: variable } of referencesIn(source)) {
    if (identifier.range[0] < start || identifier.range[0] >= end || isKept(identifier, change)) continue;
    if (!variable || written.has(variable.name) || isDeclaredAsExport(variable)) continue;
    const uses = variable.references.filter((use) => !use.init && isKept(use.identifier, change));
    affected.set(
      variable,
      uses.map((use) => use.identifier),
    );
  }
  return affected;
}

/** The statement that declares a name, and the list of its names. Undefined if the statement does more than that. */
function declarationOf(
  context: FixContext,
  name: TSESTree.Node,
): [TSESTree.Node, TSESTree.Node[]] | undefined {
  const { parent } = name;
  if (parent?.parent?.type === T.ImportDeclaration) return [parent.parent, parent.parent.specifiers];
  if (parent?.type === T.FunctionDeclaration) return parent.id === name ? [parent, [name]] : undefined;
  const pattern = parent?.parent?.type === T.ObjectPattern ? parent.parent : undefined;
  const declarator = (pattern ?? name).parent;
  if (declarator?.type !== T.VariableDeclarator || declarator.parent.declarations.length > 1)
    return undefined;
  const { init } = declarator;
  const isPure =
    !init ||
    isFunction(init) ||
    /^require\([^()]*\)[\w.]*$/.test(context.sourceCode.getText(init)) ||
    isInert(context, init, NO_OPERATIONS);
  return isPure && listOf(declarator.parent) ? [declarator.parent, pattern?.properties ?? [name]] : undefined;
}

/** Removes some names from their declarations, and a declaration that has no other. */
function withoutNames(context: FixContext, names: readonly TSESTree.Node[]): Change {
  const { sourceCode } = context;
  const declarations = new Map(
    names.map((name) => declarationOf(context, name)).filter((one) => one !== undefined),
  );
  return [...declarations].flatMap(([statement, list]) => {
    const isUnused = (item: TSESTree.Node): boolean => names.some((name) => contains(item, name));
    const last = list.findLastIndex((item) => !isUnused(item));
    if (last < 0) {
      const edit = removedWithLine(sourceCode, statement.range);
      return statement.type === T.ImportDeclaration || !losesComment(sourceCode, [edit]) ? [edit] : [];
    }
    return list.flatMap((item, index) => {
      const other = list[index < last ? index + 1 : index - 1];
      // A brace stands between a default import and the others.
      if (!isUnused(item) || other?.type !== item.type) return [];
      return removed(index < last ? [item.range[0], other.range[0]] : [other.range[1], item.range[1]]);
    });
  });
}

/** A change together with the removal of what only the removed code has used. */
export function withoutUnused(
  context: FixContext,
  change: Change,
  known: readonly TSESTree.Node[] = [],
): Change {
  const all = [...change, ...withoutNames(context, known)];
  const affected = [...affectedBy(context.sourceCode, all)];
  const unused = affected.flatMap(([{ identifiers }, uses]) =>
    uses.length > 0 ? [] : identifiers.filter((name) => isKept(name, all) && !known.includes(name)),
  );
  const removable = unused.filter((name) => isConsistent([...change, ...withoutNames(context, [name])]));
  if (removable.length > 0) return withoutUnused(context, change, [...known, ...removable]);
  // ESLint applies overlapping fixes in turn, so the one that removes the last use of a name also removes the name.
  const isInOtherMistake = (use: TSESTree.Node): boolean =>
    context.reported.some(({ node }) => enclosingFunction(node) === enclosingFunction(use)) &&
    enclosingFunction(use) !== enclosingFunction(context.finding.node);
  const shared = affected.filter(([, uses]) => uses.length > 0 && uses.every(isInOtherMistake));
  const marks = shared.flatMap(([{ identifiers }]) => identifiers.map(({ range }) => inserted(range[0])));
  return isConsistent([...all, ...marks]) ? [...all, ...marks] : all;
}

/* Removes the imports, counters and helpers that a change leaves unused. */
import { oncePer } from '../../cache/memoize.js';
import { contains, enclosingFunction } from '../../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { referencesTo } from '../../syntax/function-references.js';
import { importedFrom } from '../../syntax/imported-from.js';
import { isFunction, type FunctionNode } from '../../syntax/node-kinds.js';
import { parametersOf } from '../../syntax/parameters.js';
import { isCalled } from '../../syntax/usage.js';
import { globalPathOf, isDeclaredAsExport, isParameter, type Variable } from '../../syntax/variables.js';
import type { FixContext, Source } from '../candidate.js';
import { isInert, isPure, NO_OPERATIONS } from '../preconditions/effects.js';
import { isPureModule } from '../preconditions/modules.js';
import {
  inOrder,
  inserted,
  isConsistent,
  isKept,
  namesWrittenBy,
  removed,
  replaced,
  spanOf,
  type Change,
  type Edit,
} from './change.js';
import { layoutOf, trimmed } from './layout.js';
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

/** The statement, pattern or function that declares a name, and the list of its names. Undefined if the name has to stay. */
function declarationOf(
  context: FixContext,
  name: TSESTree.Node,
): [TSESTree.Node, readonly TSESTree.Node[]] | undefined {
  const { parent } = name.parent?.type === T.AssignmentPattern ? name.parent : name;
  if (parent?.parent?.type === T.ImportDeclaration) return [parent.parent, parent.parent.specifiers];
  if (parent?.type === T.FunctionDeclaration && parent.id === name) return [parent, [name]];
  const pattern = parent?.parent?.type === T.ObjectPattern ? parent.parent : undefined;
  // A name beside `...rest` keeps its property out of the rest.
  if (pattern?.properties.some(({ type }) => type === T.RestElement)) return undefined;
  const declarator = (pattern ?? name).parent;
  if (declarator?.type !== T.VariableDeclarator || declarator.parent.declarations.length > 1)
    return undefined;
  const { init } = declarator;
  const isRemovable =
    !init ||
    isFunction(init) ||
    loaderOf(context.sourceCode, declarator.parent) !== undefined ||
    (isInert(context, init, NO_OPERATIONS) && isPure(context.sourceCode, init));
  return isRemovable && listOf(declarator.parent)
    ? [declarator.parent, pattern?.properties ?? [name]]
    : undefined;
}

/** The specifier of an import, or the call of `require` from which a declaration takes its value. */
function loaderOf(source: Source, statement: TSESTree.Node): TSESTree.Node | undefined {
  if (statement.type === T.ImportDeclaration)
    return statement.importKind === 'type' ? undefined : statement.source;
  let init: TSESTree.Node | null =
    statement.type === T.VariableDeclaration ? statement.declarations[0].init : null;
  while (init?.type === T.MemberExpression) init = init.object;
  return init?.type === T.CallExpression && globalPathOf(source, init.callee) === 'require'
    ? init
    : undefined;
}

/** Removes a declaration. A module that may have side effects stays loaded. */
function withoutDeclaration(context: FixContext, statement: TSESTree.Node): Change {
  const { sourceCode } = context;
  const loader = loaderOf(sourceCode, statement);
  const isImport = loader?.type === T.Literal;
  if (
    loader &&
    !isPureModule(context)((isImport ? String(loader.value) : importedFrom(sourceCode, loader)) ?? '')
  )
    return [
      isImport
        ? replaced([statement.range[0], loader.range[0]], 'import ')
        : replaced(statement.range, loader.range, layoutOf(sourceCode).semicolon),
    ];
  const edit = removedWithLine(sourceCode, statement.range);
  return loader || !losesComment(sourceCode, [edit]) ? [edit] : [];
}

/** Removes the last parameters of a function, and their arguments. TypeScript needs them for the callers in other files. */
function withoutParameters(
  context: FixContext,
  fn: FunctionNode,
  names: readonly TSESTree.Node[],
  change: Change,
): Change {
  const { sourceCode, target } = context;
  const parameters = parametersOf(fn);
  const declared = sourceCode.getDeclaredVariables(fn).flatMap(({ identifiers }) => identifiers);
  const count =
    parameters.findLastIndex((one) => declared.some((name) => contains(one, name) && !names.includes(name))) +
    1;
  const references = referencesTo(sourceCode, fn)?.filter((use) => isKept(use, change));
  if (references?.includes(fn) && 'arguments' in fn.parent) return [];
  const lists = (references ?? []).map((use) =>
    isCalled(use) && use.parent?.type === T.CallExpression ? use.parent.arguments : undefined,
  );
  const removable = lists
    .filter((list) => list !== undefined)
    .filter((list) => list.slice(count).every((one) => isInert(context, one, NO_OPERATIONS)));
  if (
    (target.isTyped && removable.length !== references?.length) ||
    sourceCode.getTokenAfter(parameters[0] ?? fn)?.value === '=>'
  )
    return names
      .filter((name) => parameters.some(({ range }) => range[0] === name.range[0]))
      .map(({ range }) => inserted(range[0], '_'));
  return [parameters, ...removable]
    .filter(({ length }) => length > count)
    .map((list) => {
      const comma = count === 0 && sourceCode.getTokenAfter(list.at(-1) ?? fn);
      return removed([
        list[count - 1]?.range[1] ?? spanOf(list)[0],
        comma && comma.value === ',' ? comma.range[1] : spanOf(list)[1],
      ]);
    });
}

/** Removes some names from their declarations, and a declaration that has no other. */
function withoutNames(context: FixContext, names: readonly TSESTree.Node[], change: Change): Change {
  const functions = new Set(
    names
      .filter((name) => isParameter(context.sourceCode, name))
      .flatMap((name) => enclosingFunction(name) ?? []),
  );
  const declarations = new Map(
    names.map((name) => declarationOf(context, name)).filter((one) => one !== undefined),
  );
  const edits = [...declarations].flatMap(([statement, list]) => {
    const isUnused = (item: TSESTree.Node): boolean => names.some((name) => contains(item, name));
    const last = list.findLastIndex((item) => !isUnused(item));
    if (last < 0) return withoutDeclaration(context, statement);
    return list.flatMap((item, index) => {
      const other = list[index < last ? index + 1 : index - 1];
      // A brace stands between a default import and the others.
      if (!isUnused(item) || other?.type !== item.type) return [];
      return removed(index < last ? [item.range[0], other.range[0]] : [other.range[1], item.range[1]]);
    });
  });
  return [...edits, ...[...functions].flatMap((fn) => withoutParameters(context, fn, names, change))];
}

/** Joins the removals of adjacent lines, so that the blank line after them can go too. */
const withoutBlankLines = (source: Source, edits: Change): Change =>
  inOrder(edits).reduce<Edit[]>((all, edit) => {
    const last = all.at(-1);
    const isAdjacent =
      last?.range[1] === edit.range[0] &&
      last.pieces.length + edit.pieces.length === 0 &&
      source.text[edit.range[1] - 1] === '\n';
    return isAdjacent
      ? [...all.slice(0, -1), removedWithLine(source, trimmed(source, spanOf([last, edit])))]
      : [...all, edit];
  }, []);

/** The removal of what only the code that a change removes has used. */
export function withoutUnused(
  context: FixContext,
  change: Change,
  known: readonly TSESTree.Node[] = [],
): Change {
  const removals = withoutBlankLines(context.sourceCode, withoutNames(context, known, change));
  const all = [...change, ...removals];
  const affected = [...affectedBy(context.sourceCode, all)];
  const unused = affected.flatMap(([{ identifiers }, uses]) =>
    uses.length > 0 ? [] : identifiers.filter((name) => isKept(name, all) && !known.includes(name)),
  );
  const next = unused.find((name) =>
    isConsistent([
      ...change,
      ...withoutBlankLines(context.sourceCode, withoutNames(context, [...known, name], change)),
    ]),
  );
  if (next) return withoutUnused(context, change, [...known, next]);
  // ESLint applies overlapping fixes in turn, so the one that removes the last use of a name also removes the name.
  const isInOtherMistake = (use: TSESTree.Node): boolean =>
    context.reported.some(({ node }) => enclosingFunction(node) === enclosingFunction(use)) &&
    enclosingFunction(use) !== enclosingFunction(context.finding.node);
  const shared = affected.filter(([, uses]) => uses.length > 0 && uses.every(isInOtherMistake));
  const marks = shared.flatMap(([{ identifiers }]) => identifiers.map(({ range }) => inserted(range[0])));
  return isConsistent([...all, ...marks]) ? [...removals, ...marks] : removals;
}

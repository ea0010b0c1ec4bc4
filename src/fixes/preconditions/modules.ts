import { isBuiltin } from 'node:module';
import { isClientPackage } from '../../clients/packages.js';
import { LIBRARIES } from '../../analysis/models/libraries/index.js';
import { enclosingFunction, topLevelOf } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { importedFrom } from '../../support/syntax/imported-from.js';
import { isWritten } from '../../support/syntax/usage.js';
import { globalPathOf } from '../../support/syntax/variables.js';
import { nodesIn } from '../../support/syntax/walk.js';
import { parsedFiles } from '../calls.js';
import type { FixContext, Source } from '../candidate.js';

const isKnownPackage = (specifier: string): boolean =>
  isBuiltin(specifier) ||
  isClientPackage(specifier) ||
  LIBRARIES.some(({ exports }) => Object.keys(exports).some((name) => name.startsWith(`${specifier}:`)));

/** `module.exports = ...` or `exports.x = ...`. */
export const isCommonJsExport = (source: Source, statement: TSESTree.Node): boolean =>
  statement.type === T.ExpressionStatement &&
  statement.expression.type === T.AssignmentExpression &&
  ['module', 'exports'].includes(source.getFirstToken(statement)?.value ?? '');

/**
 * Whether loading a module is shown to have no effect: it is a known package, or a file that only declares
 * and exports.
 */
export function isPureModule({ analysis, parse }: FixContext, specifier: string): boolean {
  const file = analysis.fileOf(specifier);
  // A declaration file does not show what its module does.
  const source =
    file === undefined || /\.d\.[cm]?ts$/.test(file) ? undefined : parsedFiles(analysis, parse)(file);
  if (!source) return isKnownPackage(specifier);
  return nodesIn(source, source.ast).every((node) => {
    if (enclosingFunction(node)) return true;
    if ('source' in node && node.source) {
      return node.source.type === T.Literal && isKnownPackage(String(node.source.value));
    }
    if (node.type === T.CallExpression && globalPathOf(source, node.callee) === 'require') {
      return isKnownPackage(importedFrom(source, node) ?? '');
    }
    if ('callee' in node) {
      return ['Set', 'Map', 'Object.freeze'].includes(globalPathOf(source, node.callee) ?? '');
    }
    return isWritten(node) ? isCommonJsExport(source, topLevelOf(node)) : node.type !== T.Decorator;
  });
}

/** The specifier of an import, or the call of `require` from which a declaration takes its value. */
export function loaderOf(source: Source, statement: TSESTree.Node): TSESTree.Node | undefined {
  if (statement.type === T.ImportDeclaration) {
    return statement.importKind === 'type' ? undefined : statement.source;
  }
  const isSingle = statement.type === T.VariableDeclaration && statement.declarations.length === 1;
  let init: TSESTree.Node | null = isSingle ? statement.declarations[0].init : null;
  while (init?.type === T.MemberExpression) init = init.object;
  return init?.type === T.CallExpression && globalPathOf(source, init.callee) === 'require'
    ? init
    : undefined;
}

/** The module that an import or a declaration with `require` loads. */
export function loadedModuleOf(source: Source, statement: TSESTree.Node): string | undefined {
  const loader = loaderOf(source, statement);
  return loader && (loader.type === T.Literal ? String(loader.value) : (importedFrom(source, loader) ?? ''));
}

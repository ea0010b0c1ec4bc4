/* Whether loading a module has an effect, so that a fix must keep loading it even if its import is unused. */
import { isBuiltin } from 'node:module';
import { isClientPackage } from '../../clients/packages.ts';
import { LIBRARIES } from '../../analysis/models/libraries/index.ts';
import { enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { importedFrom } from '../../support/syntax/imported-from.ts';
import { hasType } from '../../support/syntax/node-kinds.ts';
import { globalPathOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { parsedFiles } from '../calls.ts';
import type { FixContext, Source } from '../candidate.ts';

const isKnownPackage = (specifier: string): boolean =>
  isBuiltin(specifier) ||
  isClientPackage(specifier) ||
  LIBRARIES.some(({ exports }) => Object.keys(exports).some((name) => name.startsWith(`${specifier}:`)));

/** `module.exports = ...` or `exports.x = ...`. */
export const isCommonJsExport = (source: Source, statement: TSESTree.Node): boolean =>
  statement.type === T.ExpressionStatement &&
  statement.expression.type === T.AssignmentExpression &&
  ['module', 'exports'].includes(source.getFirstToken(statement)?.value ?? '');

/** Syntax that runs no code by itself. Its parts are judged separately. */
const DECLARATIVE_SYNTAX =
  /^(?:Program|(?:Import|Export)\w+|(?:Function|Class)\w+|ArrowFunctionExpression|VariableDeclarator|(?:Expression|Empty)Statement|(?:Private)?Identifier|Literal|TemplateElement|(?:Object|Array|This)Expression|ObjectPattern|TS\w+)$/;

/** Whether a node outside any function is known to run no code when its module loads. */
function runsNoCode(source: Source, node: TSESTree.Node): boolean {
  switch (node.type) {
    case T.CallExpression:
    case T.NewExpression:
      // `const CODES = new Set([…])`
      return (
        ['Set', 'Map', 'Object.freeze'].includes(globalPathOf(source, node.callee) ?? '') &&
        node.arguments.every((argument) => hasType(argument, [T.ArrayExpression, T.ObjectExpression]))
      );
    case T.AssignmentExpression:
      // `exports.CODES = …`
      return /^(?:module\.)?exports\b/.test(source.getText(node.left));
    case T.VariableDeclaration:
      return !node.kind.includes('using');
    case T.UnaryExpression:
      return node.argument.type === T.Literal;
    case T.TemplateLiteral:
      return node.expressions.length === 0;
    // Reading a member, as in `Errors.Base`, would run a getter of an object or a class.
    case T.Property:
      return node.kind === 'init' && !node.computed;
    case T.MethodDefinition:
      return !node.computed && (!node.static || node.kind === 'method');
    case T.MemberExpression:
    case T.PropertyDefinition:
      return !node.computed;
    case T.TSImportEqualsDeclaration:
      return false; // `import setup = require('./setup')`
    default:
      return DECLARATIVE_SYNTAX.test(node.type);
  }
}

/**
 * Whether a file only declares and exports.
 *
 * @param mayLoad - Judges each module that the file loads. `isBare` is true for `import 'm'`.
 */
function onlyDeclares(source: Source, mayLoad: (specifier: string, isBare: boolean) => boolean): boolean {
  return nodesIn(source, source.ast).every((node) => {
    // The decorator of a parameter is inside its function, but runs when the class is defined.
    if (node.type === T.Decorator) return false;
    // Code in a function does not run when the module loads.
    if (enclosingFunction(node)) return true;
    // `import … from 'm'`, `export … from 'm'` or `import('m')`
    if ('source' in node && node.source) {
      const isBare = node.type === T.ImportDeclaration && node.specifiers.length === 0;
      return node.source.type === T.Literal && mayLoad(String(node.source.value), isBare);
    }
    if (node.type === T.CallExpression && globalPathOf(source, node.callee) === 'require') {
      return mayLoad(importedFrom(source, node) ?? '', node.parent.type === T.ExpressionStatement);
    }
    return runsNoCode(source, node);
  });
}

/** The code of a module. A declaration file does not show what its module does. */
const codeOf = ({ analysis, parse }: FixContext, file: string | undefined): Source | undefined =>
  file === undefined || /\.d\.[cm]?ts$/.test(file) ? undefined : parsedFiles(analysis, parse)(file);

/**
 * Whether loading a module is shown to have no effect: it is a known package, or a file that only declares
 * and exports.
 */
export function isPureModule(context: FixContext, specifier: string): boolean {
  const source = codeOf(context, context.analysis.fileOf(specifier));
  return source ? onlyDeclares(source, isKnownPackage) : isKnownPackage(specifier);
}

/**
 * Whether the project shows that loading a module may have an effect: its file, or one that it loads, runs
 * code at its top level or has an `import 'm'`.
 */
export function hasVisibleEffect(context: FixContext, specifier: string): boolean {
  const visited = new Set<string>();
  function isQuiet(name: string, from?: string): boolean {
    const file = context.analysis.fileOf(name, from);
    if (file === undefined || visited.has(file)) return true;
    visited.add(file);
    const source = codeOf(context, file);
    return !source || onlyDeclares(source, (next, isBare) => !isBare && isQuiet(next, file));
  }
  return !isQuiet(specifier);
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

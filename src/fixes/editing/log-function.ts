/* Chooses the function with which added code logs an error. It must accept a single string. */
import { loggingPackageOf } from '../../analysis/models/loggers.ts';
import { enclosingCatch, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { importedFrom } from '../../support/syntax/imported-from.ts';
import { isText } from '../../support/syntax/node-kinds.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { isGlobalName, variableNamed, variableOf } from '../../support/syntax/variables.ts';
import { nodesIn, walk } from '../../support/syntax/walk.ts';
import { definitionOf } from '../calls.ts';
import type { FixContext, Source } from '../candidate.ts';
import { isTrustedLogger } from '../loggers.ts';
import { isTested } from './dead-branch.ts';
import { classFieldOf } from './fields.ts';
import { isSameCode } from './statements.ts';

/** Whether a path such as `this.logger` has the same value at another place of its function. */
function isAvailableAt(source: Source, path: TSESTree.Node, place: TSESTree.Node): boolean {
  if (path.type === T.MemberExpression) return !path.computed && isAvailableAt(source, path.object, place);
  if (path.type !== T.Identifier) return path.type === T.ThisExpression;
  const variable = variableOf(source, path);
  const declaration = variable?.identifiers[0];
  const isDeclaredLater =
    declaration &&
    enclosingFunction(declaration) === enclosingFunction(place) &&
    declaration.range[0] > place.range[0];
  return variable === variableNamed(source, path.name, place) && !isDeclaredLater;
}

/** Whether a logger has the type `any`, or its type or value comes from a known logging package. */
function hasKnownSignature(context: FixContext, logger: TSESTree.Node): boolean {
  const { sourceCode: source } = context;
  const declaration = classFieldOf(logger) ?? variableOf(source, logger)?.identifiers[0];
  if (declaration?.type !== T.PropertyDefinition && declaration?.type !== T.Identifier) return false;
  const type = declaration.typeAnnotation?.typeAnnotation;
  if (type && type.type !== T.TSTypeReference) return type.type === T.TSAnyKeyword;
  const typeName = type?.typeName.type === T.TSQualifiedName ? type.typeName.left : type?.typeName;
  const origin = typeName ?? (declaration.type === T.PropertyDefinition ? declaration.value : logger);
  const definition = origin && definitionOf(context, { source, node: origin });
  return (
    definition !== null &&
    loggingPackageOf(importedFrom(definition.source, definition.node))?.use === 'methods'
  );
}

/** Whether the enclosing function tests that a logger exists, as in `if (logger) logger.error(…)`. */
const mayBeAbsent = (source: Source, logger: TSESTree.Node): boolean =>
  nodesIn(source, enclosingFunction(logger) ?? source.ast).some(
    (node) =>
      node.type === logger.type &&
      (isTested(node) || node.parent?.type === T.LogicalExpression) &&
      isSameCode(source, [node], [logger]),
  );

/**
 * How to log an error with the logger of a call: `logger.error` for `logger.info(...)`. Undefined for other
 * calls.
 */
function logFunctionOf(context: FixContext, call: TSESTree.CallExpression): string | undefined {
  const { analysis, sourceCode, target } = context;
  if (!analysis.calleesAt(call).some(({ kind }) => kind === 'logger')) return undefined;
  // The text before the parenthesis, which is `logger.warn?.` in an optional call.
  const callee = sourceCode.getText(call.callee) + (call.optional ? '?.' : '');
  if (callee.startsWith('console.')) return 'console.error';
  const { name, receiver } = calledMethod(call) ?? {};
  if (!receiver || mayBeAbsent(sourceCode, receiver) || !isTrustedLogger(context, call.callee)) {
    return undefined;
  }
  const isErrorLevel = name === 'error' || name === 'warn';
  // The project's own logger type may require other arguments, or lack `error`. Only a call like this one is
  // sure to compile.
  if (target.isTyped && !hasKnownSignature(context, receiver)) {
    return isErrorLevel && call.arguments.length === 1 && call.arguments.every(isText) ? callee : undefined;
  }
  if (isErrorLevel) return callee;
  // Replaces the last name, also before a final `?.`: `logger.info?.` becomes `logger.error?.`.
  return name === 'info' || name === 'debug' ? callee.replace(/\w+(?=(\?\.)?$)/, 'error') : undefined;
}

/**
 * The logger of the handler around a place, or else of its `try` block or its function, or else the console.
 */
export function logFunctionAt(context: FixContext, place: TSESTree.Node): string | undefined {
  const { sourceCode } = context;
  const fn = enclosingFunction(place);
  const found: string[] = [];
  const handler = enclosingCatch(place);
  for (const scope of [handler, handler?.parent.block, fn].filter((node) => node !== undefined)) {
    walk(scope, sourceCode.visitorKeys, (call) => {
      if (call.type !== T.CallExpression || enclosingFunction(call) !== fn) return;
      const log = logFunctionOf(context, call);
      if (log !== undefined && isAvailableAt(sourceCode, call.callee, place)) found.push(log);
    });
  }
  return found[0] ?? (isGlobalName(sourceCode, 'console', place) ? 'console.error' : undefined);
}

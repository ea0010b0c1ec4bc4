/* Builds the `.catch(…)` that keeps a failed abort from replacing the error that its handler has caught. */
import { enclosingCatch } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { isGlobalName, variableNamed, variableOf } from '../../support/syntax/variables.js';
import type { FixContext, Source } from '../candidate.js';
import { inserted, type Change } from './change.js';
import { indentAt, layoutOf } from './layout.js';
import { logFunctionAt } from './log-function.js';
import { namesIn } from './names.js';

const MESSAGE = 'Failed to abort the transaction';
const AGGREGATE_ERROR_YEAR = 2021;

function freeNameAt(source: Source, place: TSESTree.Node): string | undefined {
  const taken = namesIn(source, enclosingCatch(place) ?? place);
  return ['abortError', 'abortFailure'].find((name) => !taken.has(name));
}

/** The `.catch(...)` that logs an abort's error at a place. Undefined if a name that it needs is taken. */
export function abortGuardAt(context: FixContext, place: TSESTree.Node): string | undefined {
  const { sourceCode, target } = context;
  const name = freeNameAt(sourceCode, place);
  const log = logFunctionAt(context, place);
  if (name === undefined || log === undefined) return undefined;
  const { quote } = layoutOf(sourceCode);
  // pino expects the error before the message and winston after it, but both accept a single string.
  const entry =
    log === 'console.error' ? `${quote}${MESSAGE}:${quote}, ${name}` : `\`${MESSAGE}: \${String(${name})}\``;
  // If the transaction has the type `any`, a parameter without a type is an error under `noImplicitAny`.
  return `.catch((${name}${target.isTyped ? ': unknown' : ''}) => ${log}(${entry}))`;
}

/** Appends the guard to an abort, if there is one to write. */
export function guarded(context: FixContext, abort: TSESTree.Node): Change {
  const guard = abortGuardAt(context, abort);
  return guard === undefined ? [] : [inserted(abort.range[1], guard)];
}

/** Appends a `.catch(...)` that throws the handler's error and the abort's, if it can be written. */
export function throwingBoth({ sourceCode, target }: FixContext, abort: TSESTree.Node): Change {
  const error = enclosingCatch(abort)?.param;
  const name = freeNameAt(sourceCode, abort);
  if (error?.type !== T.Identifier || name === undefined) return [];
  if (variableNamed(sourceCode, error.name, abort) !== variableOf(sourceCode, error)) return [];
  if (target.builtIns < AGGREGATE_ERROR_YEAR || !isGlobalName(sourceCode, 'AggregateError', abort)) return [];

  const { quote, newline, indent, semicolon } = layoutOf(sourceCode);
  const lines = [
    `.catch((${name}${target.isTyped ? ': unknown' : ''}) => {`,
    `${indent}throw new AggregateError([${error.name}, ${name}], ${quote}${MESSAGE}${quote})${semicolon}`,
    '})',
  ];
  return [inserted(abort.range[1], lines.join(newline + indentAt(sourceCode, abort.range[0])))];
}

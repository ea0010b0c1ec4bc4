/* Builds the `.catch(…)` that keeps a failed abort from replacing the error that its handler has caught. */
import { profileOf } from '../../clients/index.ts';
import { enclosingCatch } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { isGlobalName, variableNamed, variableOf } from '../../support/syntax/variables.ts';
import type { FixContext, Source } from '../candidate.ts';
import { declaresBlockingAbort } from '../restart/declared-type.ts';
import { inserted, type Change } from './change.ts';
import { indentAt, layoutOf } from './layout.ts';
import { logFunctionAt } from './log-function.ts';
import { namesIn } from './names.ts';

const MESSAGE = 'Failed to abort the transaction';
const AGGREGATE_ERROR_YEAR = 2021;

function freeNameAt(source: Source, place: TSESTree.Node): string | undefined {
  const taken = namesIn(source, enclosingCatch(place) ?? place);
  return ['abortError', 'abortFailure'].find((name) => !taken.has(name));
}

/**
 * Whether a failed abort may be only logged. With the Java client's API, a caller that got only the original,
 * abortable error would keep a producer that no longer works.
 */
export const mayLogAbortError = ({ finding }: FixContext): boolean =>
  !profileOf(finding.client).behaviour.followsKipHandling;

/** The name of the error that the `catch` around a place has caught, unless another name hides it there. */
function caughtErrorAt(source: Source, place: TSESTree.Node): string | undefined {
  const error = enclosingCatch(place)?.param;
  if (error?.type !== T.Identifier) return undefined;
  return variableNamed(source, error.name, place) === variableOf(source, error) ? error.name : undefined;
}

/**
 * The `.catch(...)` for an abort at a place. It is empty if the abort's error can only propagate by itself,
 * and undefined if a name that the guard needs is taken.
 *
 * @param newCatch - The `catch` that holds the abort, if the fix writes that too.
 */
export function abortGuardAt(
  context: FixContext,
  place: TSESTree.Node,
  newCatch?: { readonly error: string; readonly margin: string },
): string | undefined {
  if (mayLogAbortError(context)) return context.omitsAbortGuard ? '' : loggingGuard(context, place);
  const { sourceCode, finding } = context;
  const producer = calledMethod(finding.call)?.receiver;
  if (producer && declaresBlockingAbort(context, producer)) return ''; // it returns nothing with a `.catch()`
  const error = newCatch?.error ?? caughtErrorAt(sourceCode, place);
  const margin = newCatch?.margin ?? indentAt(sourceCode, place.range[0]);
  return error === undefined ? '' : throwingGuard(context, place, error, margin);
}

/** Appends the guard to an abort, if there is one to write. */
export function guarded(context: FixContext, abort: TSESTree.Node): Change {
  const guard = abortGuardAt(context, abort);
  return guard ? [inserted(abort.range[1], guard)] : [];
}

/** The `.catch(...)` that logs an abort's error. */
function loggingGuard(context: FixContext, place: TSESTree.Node): string | undefined {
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

/** The `.catch(...)` that throws the handler's error and the abort's. Empty if it cannot be written. */
function throwingGuard(
  { sourceCode, target }: FixContext,
  place: TSESTree.Node,
  error: string,
  margin: string,
): string {
  const name = freeNameAt(sourceCode, place);
  const hasAggregateError =
    target.builtIns >= AGGREGATE_ERROR_YEAR && isGlobalName(sourceCode, 'AggregateError', place);
  if (name === undefined || !hasAggregateError) return '';

  const { quote, newline, indent, semicolon } = layoutOf(sourceCode);
  const lines = [
    `.catch((${name}${target.isTyped ? ': unknown' : ''}) => {`,
    `${indent}throw new AggregateError([${error}, ${name}], ${quote}${MESSAGE}${quote})${semicolon}`,
    '})',
  ];
  return lines.join(newline + margin);
}

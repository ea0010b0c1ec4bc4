/* Builds the `.catch(…)` that logs a failed abort, so that the handler around it continues with the original error. */
import { enclosingCatch, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { calledMethod } from '../../support/syntax/static-name.js';
import { isGlobalName, variableNamed, variableOf } from '../../support/syntax/variables.js';
import { walk } from '../../support/syntax/walk.js';
import type { FixContext, Source } from '../candidate.js';
import { inserted, type Change } from './change.js';
import { layoutOf } from './layout.js';
import { namesIn } from './names.js';

const MESSAGE = 'Failed to abort the transaction:';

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

/** How to log an error with the logger of a call: `logger.error` for `logger.info(...)`. Undefined for other calls. */
function logFunctionOf(
  { analysis, sourceCode }: FixContext,
  call: TSESTree.CallExpression,
): string | undefined {
  if (!analysis.calleesAt(call).some(({ kind }) => kind === 'logger')) return undefined;
  const callee = sourceCode.getText(call.callee) + (call.optional ? '?.' : '');
  if (callee.startsWith('console.')) return 'console.error';
  const name = calledMethod(call)?.name;
  if (name === 'error' || name === 'warn') return callee;
  return name === 'info' || name === 'debug' ? callee.replace(/\w+(?=(\?\.)?$)/, 'error') : undefined;
}

/** The logger of the handler around a place, or else of its `try` block or its function, or else the console. */
function logFunctionAt(context: FixContext, place: TSESTree.Node): string | undefined {
  const { sourceCode } = context;
  const fn = enclosingFunction(place);
  const found: string[] = [];
  const handler = enclosingCatch(place);
  for (const scope of [handler, handler?.parent.block, fn].filter((node) => node !== undefined))
    walk(scope, sourceCode.visitorKeys, (call) => {
      if (call.type !== T.CallExpression || enclosingFunction(call) !== fn) return;
      const log = logFunctionOf(context, call);
      if (log !== undefined && isAvailableAt(sourceCode, call.callee, place)) found.push(log);
    });
  return found[0] ?? (isGlobalName(sourceCode, 'console', place) ? 'console.error' : undefined);
}

/** The `.catch(...)` to append to an abort at a place. Undefined if a name that it needs is taken. */
export function guardOf(context: FixContext, place: TSESTree.Node): string | undefined {
  const { sourceCode, target } = context;
  const taken = namesIn(sourceCode, enclosingCatch(place) ?? place);
  const name = ['abortError', 'abortFailure'].find((free) => !taken.has(free));
  const log = logFunctionAt(context, place);
  if (name === undefined || log === undefined) return undefined;
  const { quote } = layoutOf(sourceCode);
  // pino expects the error before the message and winston after it, but every logger accepts a single string.
  const entry =
    log === 'console.error' ? `${quote}${MESSAGE}${quote}, ${name}` : `\`${MESSAGE} \${String(${name})}\``;
  // If the transaction has the type `any`, a parameter without a type is an error under `noImplicitAny`.
  return `.catch((${name}${target.isTyped ? ': unknown' : ''}) => ${log}(${entry}))`;
}

/** Appends the guard to an abort, if there is one to write. */
export function guarded(context: FixContext, abort: TSESTree.Node): Change {
  const guard = guardOf(context, abort);
  return guard === undefined ? [] : [inserted(abort.range[1], guard)];
}

/*
 * Builds the `.catch(…)` that logs a failed abort, so that the handler around it continues with the original
 * error.
 */
import { enclosingCatch } from '../../support/syntax/enclosing.js';
import type { TSESTree } from '../../support/syntax/estree.js';
import type { FixContext } from '../candidate.js';
import { inserted, type Change } from './change.js';
import { layoutOf } from './layout.js';
import { logFunctionAt } from './log-function.js';
import { namesIn } from './names.js';

const MESSAGE = 'Failed to abort the transaction:';

/** The `.catch(...)` to append to an abort at a place. Undefined if a name that it needs is taken. */
export function abortGuardAt(context: FixContext, place: TSESTree.Node): string | undefined {
  const { sourceCode, target } = context;
  const taken = namesIn(sourceCode, enclosingCatch(place) ?? place);
  const name = ['abortError', 'abortFailure'].find((free) => !taken.has(free));
  const log = logFunctionAt(context, place);
  if (name === undefined || log === undefined) return undefined;
  const { quote } = layoutOf(sourceCode);
  // pino expects the error before the message and winston after it, but both accept a single string.
  const entry =
    log === 'console.error' ? `${quote}${MESSAGE}${quote}, ${name}` : `\`${MESSAGE} \${String(${name})}\``;
  // If the transaction has the type `any`, a parameter without a type is an error under `noImplicitAny`.
  return `.catch((${name}${target.isTyped ? ': unknown' : ''}) => ${log}(${entry}))`;
}

/** Appends the guard to an abort, if there is one to write. */
export function guarded(context: FixContext, abort: TSESTree.Node): Change {
  const guard = abortGuardAt(context, abort);
  return guard === undefined ? [] : [inserted(abort.range[1], guard)];
}

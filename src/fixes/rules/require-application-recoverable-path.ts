import { enclosingCatch, enclosingFunction, enclosingTry } from '../../support/syntax/enclosing.ts';
import { isFunction, type FunctionNode } from '../../support/syntax/node-kinds.ts';
import { chainEnd, discardOf, rejectionHandlerOf } from '../../support/syntax/promise-chain.ts';
import { isGlobalName } from '../../support/syntax/variables.ts';
import { named, type Candidate, type FixContext } from '../candidate.ts';
import { endingWith, rethrown } from '../editing/rethrow.ts';
import { addedDefault } from '../repairs/added-default.ts';
import { defaultRecovery } from '../repairs/default-recovery.ts';
import { errorToCallback } from '../repairs/error-to-callback.ts';
import { withRecoveryFlag } from '../repairs/recovery-flag.ts';
import { throwBesideResend } from '../repairs/throw-beside-resend.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { PASSES_WORK_ON, SAFE } from '../applicability.ts';
import { inserted } from '../editing/change.ts';
import { passesWorkOn } from '../preconditions/handlers.ts';

type MessageIds =
  'addAwait' | 'rethrow' | 'removeCatch' | 'makeDefault' | 'recoverByDefault' | 'exitCode' | 'callBack';

/**
 * Runs the handler's recovery for an error that it swallows, or surfaces the error by a throw, a callback or
 * the exit code.
 */
export function rethrowFixes(context: FixContext): Candidate<MessageIds>[] {
  const { node, detail, error } = context.finding;
  // A rethrow would remove the report, and the next call would still get the broken producer.
  if (detail === 'reconnected' || detail === 'kept') return [];
  // The handler returns a status. Callers rely on that for some errors, and only the user knows for which.
  if (detail === 'status') return [];
  if (detail === 'unawaited') return withAwait(context, node);
  if (detail === 'abort') return droppedAbortFixes(context);
  if (detail === 'bare-abort') return [];
  // The default branch keeps its own statements, so it would both release and destroy a pool's producer.
  const isPooled = context.analysis.allFindings.some(
    (other) => other.detail === 'pooled' && other.error === error,
  );
  const defaults = [...(isPooled ? [] : defaultRecovery(context)), ...withRecoveryFlag(context)].flatMap(
    (fix) => named(fix.recovery === 'replaces' ? 'recoverByDefault' : 'makeDefault', [fix]),
  );
  // The handler has a recovery that these errors miss, so only the fixes that extend it apply.
  if (detail === 'skipped' || detail === 'other-operation') return defaults;
  const others = isFunction(node) ? fromFunction(context, node) : rethrown(context, node);
  return [...defaults, ...throwBesideResend(context), ...others, ...addedDefault(context)];
}

/** Throwing the abort's error helps only if the handler does no more than that for unknown errors. */
function droppedAbortFixes(context: FixContext): Candidate<MessageIds>[] {
  const { node, related } = context.finding;
  if (related?.type === T.ThrowStatement) return rethrown(context, node);
  const handler = related && enclosingCatch(related);
  return handler ? named('makeDefault', defaultRecovery(context, handler)) : [];
}

/** Awaits the promise that a `try` returns, so that its `catch` gets the error. */
function withAwait(context: FixContext, call: TSESTree.Node): Candidate<MessageIds>[] {
  const handler = enclosingTry(call)?.handler;
  if (!handler || call.parent?.type !== T.ReturnStatement || !enclosingFunction(call)?.async) {
    return [];
  }
  // With `await`, the handler runs for these errors for the first time, even those of the begin and commit.
  const applicability = passesWorkOn(context, handler) ? PASSES_WORK_ON : SAFE;
  return [{ change: [inserted(call.range[0], 'await ')], messageId: 'addAwait', applicability }];
}

/** The fixes for a function that swallows: `.catch((error) => …)`, or the callback in `send(record, …)`. */
function fromFunction(context: FixContext, fn: FunctionNode): Candidate<MessageIds>[] {
  if (endsScript(fn)) return exitCode(context, fn);
  const isErrorFirst = 'callee' in fn.parent && rejectionHandlerOf(fn.parent) !== fn;
  return isErrorFirst ? named('callBack', errorToCallback(context, fn)) : rethrown(context, fn);
}

/** Whether a function is the handler in `main().catch(...)` at the top level. */
const endsScript = (fn: FunctionNode): boolean =>
  rejectionHandlerOf(fn.parent) === fn && !!discardOf(chainEnd(fn.parent)) && !enclosingFunction(fn.parent);

function exitCode({ sourceCode }: FixContext, fn: FunctionNode): Candidate<MessageIds>[] {
  const change =
    isGlobalName(sourceCode, 'process', fn) && endingWith(sourceCode, fn, 'process.exitCode = 1');
  return change ? [{ change, messageId: 'exitCode' }] : [];
}

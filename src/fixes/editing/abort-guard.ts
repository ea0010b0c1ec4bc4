import type { TSESTree } from '@typescript-eslint/utils';
import { methodsOf, type ClientId } from '../../clients/index.js';
import { enclosingCatch } from '../../syntax/enclosing.js';
import { isGlobalName } from '../../syntax/variables.js';
import type { FixContext } from '../candidate.js';
import { inserted, type Change } from './change.js';
import { indentAt, layoutOf } from './layout.js';
import { namesIn } from './names.js';

/** Whether a client has an `abort()` method. node-rdkafka has `abortTransaction`, which takes a callback. */
export const hasAbortMethod = (client: ClientId): boolean =>
  methodsOf(client, 'abort').some(({ name }) => name === 'abort');

/** The guard for an abort after which the handler must go on. */
export const LOGGING_GUARD = '.catch(console.error)';

/**
 * The `.catch(...)` to append to an abort so that its failure does not replace the error being handled: it throws both.
 *
 * @param scope - The node that the text goes into.
 * @param error - The expression for the error being handled.
 * @param indentation - That of the abort's line.
 * @returns Undefined if a name that it needs is taken.
 */
export function abortGuard(
  context: FixContext,
  scope: TSESTree.Node,
  error: string,
  indentation: string,
): string | undefined {
  const { sourceCode, target } = context;
  const taken = namesIn(sourceCode, scope);
  const name = ['abortError', 'abortFailure'].find((free) => !taken.has(free));
  if (name === undefined) return undefined;
  const { newline, indent, quote, semicolon } = layoutOf(sourceCode);
  const errors = `[${error}, ${name}]`;
  const message = `${quote}the transaction was not aborted${quote}`;
  const isGlobal = (global: string): boolean => isGlobalName(sourceCode, global, scope);
  const both =
    target.builtIns >= 2021 && isGlobal('AggregateError')
      ? `new AggregateError(${errors}, ${message})`
      : target.builtIns >= 2015 && isGlobal('Object') && isGlobal('Error')
        ? `Object.assign(new Error(${message}), { errors: ${errors} })`
        : undefined;
  // If the transaction has the type `any`, a parameter without a type is an error under `noImplicitAny`.
  const parameter = target.isTyped ? `${name}: unknown` : name;
  return (
    both &&
    `.catch((${parameter}) => {${newline}${indentation}${indent}throw ${both}${semicolon}${newline}${indentation}})`
  );
}

/** Appends the guard to an abort, if there is one to write. */
export function guarded(context: FixContext, abort: TSESTree.Node, error: string): Change {
  const guard = abortGuard(
    context,
    enclosingCatch(abort) ?? abort,
    error,
    indentAt(context.sourceCode, abort.range[0]),
  );
  return guard === undefined ? [] : [inserted(abort.range[1], guard)];
}

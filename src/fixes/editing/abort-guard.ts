import type { TSESTree } from '@typescript-eslint/utils';
import { profileOf, type ClientId } from '../../clients/index.js';
import { isGlobalName } from '../../syntax/variables.js';
import type { FixContext } from '../candidate.js';
import { layoutOf } from './layout.js';
import { namesIn } from './names.js';

/** Whether a client has an `abort()` method. node-rdkafka has `abortTransaction`, which takes a callback. */
export const hasAbortMethod = (client: ClientId): boolean =>
  Object.values(profileOf(client).types).some(({ members }) => {
    const member = members['abort'];
    return member?.is === 'method' && member.operation === 'abort';
  });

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
  const { sourceCode, target, filename } = context;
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
  const parameter = /\.[cm]?tsx?$/.test(filename) ? `${name}: unknown` : name;
  return (
    both &&
    `.catch((${parameter}) => {${newline}${indentation}${indent}throw ${both}${semicolon}${newline}${indentation}})`
  );
}

/* Chooses the method with which a fix aborts a transaction. */
import { methodsOf } from '../../clients/index.ts';
import { JAVA_ABORT, JAVA_BEGIN } from '../../clients/java-methods.ts';
import type { TSESTree } from '../../support/syntax/estree.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import type { FixContext } from '../candidate.ts';
import { typeAllowsAbort } from '../restart/declared-type.ts';
import { allNodesOf, isSameReference } from '../restart/references.ts';

/** The name of a client's abort, if that takes no arguments and returns a promise. */
export function abortMethodOf(context: FixContext, producer: TSESTree.Node): string | undefined {
  const { sourceCode, finding } = context;
  const names = methodsOf(finding.client, 'abort').map(({ name }) => name);
  // node-rdkafka has no `abort()`. Its `abortTransaction` takes a callback.
  if (!names.includes('abort')) return undefined;
  if (!names.includes(JAVA_ABORT)) return 'abort';

  // A wrapper of the Java client has only one of several names, such as `rollbackTransaction`.
  const calls = allNodesOf(sourceCode).flatMap((node) => calledMethod(node) ?? []);
  const isCalled = (name: string): boolean =>
    calls.some((call) => call.name === name && isSameReference(sourceCode, call.receiver, producer));
  const known = names.find(isCalled) ?? names.find((name) => typeAllowsAbort(context, producer, name));
  // A type that has the begin can be read, so the abort is missing from it, or needs an argument.
  return known ?? (typeAllowsAbort(context, producer, JAVA_BEGIN) ? undefined : JAVA_ABORT);
}

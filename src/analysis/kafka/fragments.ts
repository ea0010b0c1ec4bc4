/*
 * Recognises a producer of unknown origin in a fragment of a transaction, where only names show Kafka:
 *
 *   await kafkaProducer.commitTransaction().catch(console.warn);
 *   try { await txProducer.send(record); } catch (error) { if (error instanceof TimeoutException) … }
 */
import { mentionsKafka } from '../../clients/looks-like-kafka.js';
import { looksLikeOtherSystem, looksLikeProducer, looksLikeTransactional } from '../domain/name-guesses.js';
import { libraryNameOf, type Term } from '../domain/values.js';
import type { Machine } from '../engine/machine.js';
import { instructionsOf } from '../ir/uses.js';
import { rollsBack } from '../selection/relevance.js';
import { hasOwnHandler, mentionsTransactionError, type WrittenCall } from './named-errors.js';

/** The name of a call's receiver, and that of its declared type. */
export function receiverNamesOf({ fn, code }: WrittenCall): string[] {
  const name = code.path.at(-2) ?? '';
  const type = instructionsOf([fn], 'read').find(({ variable }) => variable.name === name)?.variable.type;
  return [name, ...(type?.is === 'name' ? type.path : [])];
}

/** Those names, and the modules that they come from. */
const originWordsOf = (call: WrittenCall, receiver: Term): string[] => [
  ...receiverNamesOf(call).flatMap((name) => [name, call.module.imports.get(name)?.specifier ?? '']),
  libraryNameOf(receiver) ?? '',
];

/** Whether the names around a commit or an abort suggest Kafka. */
export function endsLikeKafka({ project }: Machine, call: WrittenCall, receiver: Term): boolean {
  const { module, fn, code } = call;
  const method = code.path.at(-1) ?? '';
  const words = originWordsOf(call, receiver);
  if (code.args.length > 0 || rollsBack(module) || words.some(looksLikeOtherSystem)) return false;
  if (!method.endsWith('Transaction')) {
    // `request.abort()` is not awaited, and no client's transaction has a `begin()`.
    const isEnd = method === 'commit' || code.isAwaited || !code.isDiscarded;
    return isEnd && !module.main.names.has('begin') && mentionsTransactionError(fn, module);
  }
  return (
    words.some(mentionsKafka) ||
    (receiverNamesOf(call).some(looksLikeProducer) && project.dependenciesOf(module.file) !== 'other') ||
    (hasOwnHandler(code, fn) && mentionsTransactionError(fn, module))
  );
}

/** Whether the receiver of a send has a name such as `txProducer`, and belongs to no other system. */
export const isCalledTransactional = (call: WrittenCall, receiver: Term): boolean =>
  receiverNamesOf(call).some(looksLikeTransactional) &&
  !rollsBack(call.module) &&
  !originWordsOf(call, receiver).some(looksLikeOtherSystem);

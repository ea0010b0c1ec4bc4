/*
 * Recognises a producer of unknown origin in a fragment of a transaction, where only names show Kafka:
 *
 *   await kafkaProducer.commitTransaction().catch(console.warn);
 *   client.abortTransaction(5000, (error) => …);
 */
import { mentionsKafka } from '../../name-guesses/kafka.ts';
import { looksLikeOtherSystem, looksLikeProducer } from '../../name-guesses/clients.ts';
import { isCallable, libraryNameOf, type Term } from '../../domain/values.ts';
import type { Invocation, Interpreter } from '../../engine/interpreter.ts';
import type { IrModule } from '../../ir/instructions.ts';
import { instructionsOf } from '../../ir/uses.ts';
import { rollsBack } from '../../selection/relevance.ts';
import { hasOwnHandler, mentionsTransactionError, type WrittenCall } from './named-errors.ts';

/** The name of a call's receiver, and that of its declared type. */
export function receiverNamesOf({ fn, code }: WrittenCall): string[] {
  const name = code.path.at(-2) ?? '';
  const type = instructionsOf([fn], 'read').find(({ variable }) => variable.name === name)?.variable.type;
  return [name, ...(type?.is === 'name' ? type.path : [])];
}

/** The names of a receiver and of its type, and the modules that they come from. */
export const originWordsOf = (call: WrittenCall, receiver: Term): string[] => [
  ...receiverNamesOf(call).flatMap((name) => [name, call.module.imports.get(name)?.specifier ?? '']),
  libraryNameOf(receiver) ?? '',
];

/**
 * Whether a name says "Kafka", or says "producer" in a package that may use Kafka. In one with other
 * dependencies and no client, a `producer` may be any library's.
 */
const isNamedAfterKafka = ({ project }: Interpreter, call: WrittenCall, words: readonly string[]): boolean =>
  words.some(mentionsKafka) ||
  (receiverNamesOf(call).some(looksLikeProducer) && project.dependenciesOf(call.module.file) !== 'other');

/** Whether the names around a commit or an abort suggest Kafka. */
export function endsLikeKafka(interpreter: Interpreter, call: WrittenCall, receiver: Term): boolean {
  const { module, fn, code } = call;
  const method = code.path.at(-1) ?? '';
  const words = originWordsOf(call, receiver);
  // Arguments, a `rollback()` in the file or the name of another system suggest that it is not Kafka's.
  if (code.args.length > 0 || rollsBack(module) || words.some(looksLikeOtherSystem)) return false;
  if (!method.endsWith('Transaction')) {
    // `request.abort()` is not awaited, and no client's transaction has a `begin()`.
    const isEnd = method === 'commit' || code.isAwaited || !code.isDiscarded;
    return isEnd && !module.main.names.has('begin') && mentionsTransactionError(fn, module);
  }
  return (
    isNamedAfterKafka(interpreter, call, words) ||
    (hasOwnHandler(code, fn) && mentionsTransactionError(fn, module))
  );
}

const importsLibrdkafka = ({ imports }: IrModule): boolean =>
  [...imports.values()].some(({ specifier }) => /rdkafka|^@confluentinc\/kafka-javascript/.test(specifier));

/** Whether the first argument is a number. */
const startsWithTimeout = ({ args: [first] }: Invocation): boolean =>
  first?.kind === 'constant' && typeof first.value === 'number';

/** Whether the arguments can be a timeout and a callback. */
function fitsLibrdkafka(invocation: Invocation): boolean {
  const { args } = invocation;
  const others = args.slice(startsWithTimeout(invocation) ? 1 : 0);
  return others.length <= 2 && others.every((arg) => isCallable(arg) || arg.kind === 'term');
}

/**
 * Whether a commit or an abort looks like that of a librdkafka client. SQL drivers have
 * `commitTransaction(callback)` too, so a callback alone shows nothing. Nor does an import of the client,
 * since a consumer often writes to a database.
 */
export function endsLikeLibrdkafka(
  interpreter: Interpreter,
  call: WrittenCall,
  receiver: Term,
  invocation: Invocation,
): boolean {
  const { args } = invocation;
  const words = originWordsOf(call, receiver);
  if (!fitsLibrdkafka(invocation) || rollsBack(call.module) || words.some(looksLikeOtherSystem)) return false;

  // `client.abortTransaction(5000, done)`
  const hasTimeout = startsWithTimeout(invocation);
  if (hasTimeout && args.length === 2) return true;
  // `kafkaProducer.abortTransaction(done)`
  const hasTimeoutOrCallback = hasTimeout || isCallable(args.at(-1));
  if (hasTimeoutOrCallback && isNamedAfterKafka(interpreter, call, words)) return true;
  return importsLibrdkafka(call.module) && receiverNamesOf(call).some(looksLikeProducer);
}

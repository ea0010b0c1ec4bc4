/* What the settings of a consumer say about how it calls its handlers and commits its offsets. */
import { profileOf, type AutoCommit } from '../../../clients/index.ts';
import { returning, type Outcome, type State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import { behaviourOf, type EntryKind } from '../../engine/entry-points/entry-kinds.ts';
import { markStopped } from '../../engine/entry-points/second-call.ts';
import type { Entry, Invocation, Interpreter } from '../../engine/interpreter.ts';
import { derivesFrom, isBatchHandler, isDelivered, isHandlerArgumentField } from './batches.ts';
import type { OperationEvent } from '../events.ts';
import { firstSetting, settingIn, type Setting } from '../settings-reader.ts';

/** The value of a setting that is a constant. Any other setting is returned as it is. */
const constantOf = (setting: Setting): unknown =>
  typeof setting === 'object' && setting.value.kind === 'constant' ? setting.value.value : setting;

/** How a consumer calls the handler of that name in the options of `run()`. */
export function consumerKind(
  interpreter: Interpreter,
  state: State,
  options: Value,
  name: string,
): EntryKind {
  const read = (key: string): unknown => constantOf(settingIn(interpreter, state, options, [key]));
  if (name !== 'eachMessage' && name !== 'eachBatch') return 'callback';
  // Without automatic resolution, a batch whose offsets were not resolved is fetched again.
  const resolvesOffsets =
    name === 'eachMessage' || ['absent', true].includes(read('eachBatchAutoResolve') as string);
  const partitions = read('partitionsConsumedConcurrently');
  const kind = resolvesOffsets ? 'consumer' : 'batch';
  return typeof partitions === 'number' && partitions > 1 ? `parallel-${kind}` : kind;
}

/** Whether a consumer calls an entry point again with the same records if it throws. */
export const isRedelivering = (entry: Entry | undefined): boolean =>
  behaviourOf(entry).consumes === true || isBatchHandler(entry);

/** Whether an operation shows that its entry point processes the records of a consumer. */
export function isConsuming({ interpreter, client, operation, invocation }: OperationEvent): boolean {
  if (isRedelivering(interpreter.entry)) return true;
  // A consumer with a stream has no handler: the program reads the records itself.
  if (operation === 'send') {
    return (
      profileOf(client).consumer?.streamMethod !== undefined &&
      derivesFrom(interpreter, invocation, (source) => isDelivered(interpreter, source))
    );
  }
  // Offsets are taken to be a consumer's, except in a request handler or beside `admin.fetchOffsets()`.
  return (
    operation === 'sendOffsets' &&
    behaviourOf(interpreter.entry).overlap !== 'requests' &&
    !invocation.frame?.closure.fn.names.has('fetchOffsets')
  );
}

/** Notes that a consumer is paused. That holds back the next record, but not a loop that retries this one. */
export function markPaused(interpreter: Interpreter, call: Invocation): void {
  const { errors, hasCaught } = call.state;
  // A pause after an error that is not tracked, such as "not due yet", is no reaction to a failure of Kafka.
  // In a second call, the failure of Kafka is in `previous` and not in `errors`.
  const followsUntrackedError = hasCaught && errors.length === 0 && !interpreter.previous;
  if (!followsUntrackedError) markStopped(interpreter, call);
}

/**
 * The `pause()` that `eachMessage` receives. It does not rewind: once the handler returns, its record counts
 * as consumed. See `processEachMessage` in kafkajs, and `#pauseInternal` in Confluent's client.
 */
export function callPayloadPause(
  interpreter: Interpreter,
  callee: Value,
  call: Invocation,
): Outcome[] | undefined {
  if (!isHandlerArgumentField(interpreter.entry, callee, 'pause')) return undefined;
  markPaused(interpreter, call);
  return [returning(call.state, interpreter.values.library('resumeConsumer'))];
}

/** What some settings say of auto-commit; `absent` if none of the keys is given. */
export function autoCommitIn(
  interpreter: Interpreter,
  state: State,
  settings: readonly Value[],
  keys: AutoCommit['keys'],
): 'on' | 'off' | 'absent' | 'unknown' {
  const given = keys
    .map((key) => constantOf(firstSetting(interpreter, state, settings, key)))
    .find((value) => value !== 'absent');
  if (given === undefined) return 'absent';
  if (given === false || given === 'false') return 'off';
  // A number is the interval of Platformatic's auto-commit.
  return given === true || given === 'true' || typeof given === 'number' ? 'on' : 'unknown';
}

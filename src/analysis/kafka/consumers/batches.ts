/* Recognises what a consumer gives to `eachMessage` and `eachBatch`. */
import { typeOf } from '../../../clients/index.ts';
import { alternativesOf } from '../../domain/join.ts';
import { reachable } from '../../domain/reachability.ts';
import { fieldNameOf, nameIn, shapeOf, untyped, type Value } from '../../domain/values.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import type { Entry, Invocation, Interpreter } from '../../engine/interpreter.ts';
import { reachableFrom } from '../../../support/work-list.ts';

/** For the value `batch.messages` and the name `messages`, the value `batch`. */
function objectWithField(value: Value | undefined, name: string): Value | undefined {
  const field = value && untyped(value);
  return field?.kind === 'term' && fieldNameOf(field) === name ? field.args[0] : undefined;
}

export const isBatchPayload = (shape: ReturnType<typeof shapeOf>): boolean =>
  shape?.is === 'client' && shape.type === 'batchPayload';

/** Whether an entry point is a consumer's `eachBatch`. */
export const isBatchHandler = (entry: Entry | undefined): boolean => isBatchPayload(entry?.shapes?.[0]);

export const isBatch = (value: Value | undefined): boolean =>
  isBatchPayload(shapeOf(objectWithField(value, 'batch')));

/** Whether a value is `batch.messages`. */
export const isBatchRecords = (value: Value | undefined): boolean =>
  isBatch(objectWithField(value, 'messages'));

export const isHighWatermark = (value: Value): boolean => isBatch(objectWithField(value, 'highWatermark'));

/** Whether a value is the function `uncommittedOffsets` of a batch. */
export const isUncommittedOffsets = (value: Value): boolean =>
  isBatchPayload(shapeOf(objectWithField(value, 'uncommittedOffsets')));

/**
 * The values that the arguments of a call hold, and those that they are computed from.
 *
 * @param extent - With `some-path`, a value that was joined from several paths has the sources of each.
 */
export const sourcesIn = (
  interpreter: Interpreter,
  { state, args }: Pick<Invocation, 'state' | 'args'>,
  extent: 'every-path' | 'some-path' = 'every-path',
): Value[] => [
  ...reachableFrom(reachable(interpreter.values, state, args, 'local'), (source) => [
    ...(source.kind === 'term' ? source.args : []),
    ...(extent === 'some-path' ? alternativesOf(source) : []),
    interpreter.awaited.get(source) ?? source,
  ]),
];

/** Whether the arguments of a call hold a value that passes a test, or that is computed from one. */
export const derivesFrom = (
  interpreter: Interpreter,
  call: Pick<Invocation, 'state' | 'args'>,
  test: (source: Value) => boolean,
): boolean => sourcesIn(interpreter, call).some(test);

/** Whether a value is `batch.firstOffset`. */
export const isStartOfBatch = (value: Value): boolean => isBatch(objectWithField(value, 'firstOffset'));

/** Whether a value is `batch.lastOffset`. */
export const isEndOfBatch = (value: Value): boolean => isBatch(objectWithField(value, 'lastOffset'));

/** Whether a value is the `resolveOffset` in the argument of a handler, even if that has no type. */
export const isResolveOffset = (value: Value): boolean => isArgument(objectWithField(value, 'resolveOffset'));

/** Whether a value is the record or the records that a consumer has delivered to the running entry point. */
export function isDelivered({ entry }: Interpreter, value: Value): boolean {
  if (value.kind !== 'term') return false;
  const { shape, op } = value;
  if (op === 'consumed' || (isBatchHandler(entry) && isBatchRecords(value))) return true;
  // `for await (const message of stream)`
  if (op === 'element') return shape?.is === 'client' && typeOf(shape.client, shape.type).isRecord === true;
  if (op === 'parameter') return shape?.is === 'record' && entry?.shapes?.includes(shape) === true;
  return isHandlerArgumentField(entry, value, 'message');
}

/**
 * Whether a value has the data of a delivered record: `JSON.stringify(message)`, but not `message.offset`.
 */
export function isDeliveredData(interpreter: Interpreter, value: Value): boolean {
  if (isDelivered(interpreter, objectWithField(value, 'value') ?? value)) return true;
  if (value.kind !== 'term') return false;
  const isOtherField =
    fieldNameOf(value) !== undefined && value.args.some((arg) => isDelivered(interpreter, arg));
  return !isOtherField && value.args.some((arg) => isDeliveredData(interpreter, arg));
}

/** Whether a value is the field of that name of what `eachMessage` receives. */
export const isHandlerArgumentField = (entry: Entry | undefined, value: Value, name: string): boolean =>
  isHandlerArgument(entry, objectWithField(value, name));

/** Whether a value is a parameter of the running entry point, and a consumer calls that with records. */
const isHandlerArgument = (entry: Entry | undefined, value: Value | undefined): boolean =>
  behaviourOf(entry).consumes === true && nameIn(value && untyped(value), 'parameter') !== undefined;

/** Whether a value uses a handler's whole argument or batch: `render(event)`, but not `event.topic`. */
export const usesHandlerArgument = ({ entry }: Interpreter, value: Value): boolean =>
  value.kind === 'term' &&
  !['field', 'typed'].includes(value.op) &&
  value.args.some((arg) => isHandlerArgument(entry, arg) || isBatch(arg));

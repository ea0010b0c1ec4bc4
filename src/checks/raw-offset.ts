/* The offset of a consumed record is sent as the group's position, which is the offset of the next one. */
import { profileOf, typeOf } from '../clients/index.js';
import type { State } from '../domain/state.js';
import { fieldNameOf, shapeOf, type Value } from '../domain/values.js';
import type { Location } from '../ir/instructions.js';
import type { Check } from './check.js';

/** The operators that change the representation of an offset, or select one, and keep its value. */
const CONVERSIONS: ReadonlySet<string> = new Set([
  'String',
  'Number',
  'BigInt',
  'parseInt',
  'toString()',
  'unary+',
  'Math.max',
  'typed',
]);
const TO_NUMBER: ReadonlySet<string> = new Set(['Number', 'BigInt', 'parseInt', 'unary+', 'Math.max']);

const operandOf = (value: Value): Value | undefined =>
  value.kind === 'term' ? value.args.find(({ kind }) => kind !== 'constant') : undefined;
const isField = (value: Value | undefined, name: string): boolean =>
  value?.kind === 'term' &&
  (value.op === 'typed' ? isField(value.args[0], name) : fieldNameOf(value) === name);

/** The records of a batch, by their type or as `batch.messages` of `eachBatch`. */
function isRecordList(value: Value | undefined): boolean {
  if (value?.kind !== 'term') return false;
  if (value.shape?.is === 'list' && value.shape.item()?.is === 'record') return true;
  return value.op === 'part' || value.op === 'typed'
    ? isRecordList(value.args[0])
    : isField(value, 'messages');
}

/** A consumed record, by its type or as `message` of `eachMessage`. */
function isRecord(value: Value | undefined): boolean {
  const shape = shapeOf(value);
  if (shape?.is === 'record' || (shape?.is === 'client' && typeOf(shape.client, shape.type).isRecord))
    return true;
  if (value?.kind !== 'term') return false;
  if (value.op === 'typed') return isRecord(value.args[0]);
  return value.op === 'element' || value.op === 'index' || /^\.\d/.test(value.op)
    ? isRecordList(value.args[0])
    : isField(value, 'message');
}

/** Whether a value is the offset of a consumed record; `asText` only if it is not converted to a number. */
function isConsumedOffset(value: Value | undefined, asText = false): boolean {
  if (value?.kind !== 'term') return false;
  const { op, args } = value;
  if (op === 'template' ? args.length === 1 : CONVERSIONS.has(op))
    return !(asText && TO_NUMBER.has(op)) && isConsumedOffset(operandOf(value), asText);
  if (op === 'call')
    return (
      isField(args[0], 'lastOffset') ||
      (args[0]?.kind === 'term' && args[0].op === 'call' && isConsumedOffset(args[0], asText))
    );
  return op === '.offset' && isRecord(args[0]);
}

function isAppended(value: Value | undefined): boolean {
  if (value?.kind !== 'term') return false;
  if (value.op === '+') return isConsumedOffset(value.args[0], true) && value.args[1]?.kind === 'constant';
  return (CONVERSIONS.has(value.op) || value.op === 'template') && isAppended(operandOf(value));
}

/** The positions in an argument: records that stand for their own position, and the `offset` fields of objects. */
function positionsIn(
  state: State,
  value: Value,
  depth = 5,
): { value: Value; at: Location | undefined; isRecord: boolean }[] {
  const object = value.kind === 'object' && depth > 0 ? state.get(value) : undefined;
  if (!object)
    return isRecord(value) || isRecordList(value) ? [{ value, at: undefined, isRecord: true }] : [];
  const offset = object.fields.get('offset');
  if (offset) return [{ value: offset, at: object.written?.get('offset')?.at, isRecord: false }];
  return [...object.fields.values(), ...object.items].flatMap((part) => positionsIn(state, part, depth - 1));
}

export const rawOffset: Check = ({ report }) => ({
  called({ method, client, invocation: { state, site, args } }) {
    if (
      method.operation !== 'sendOffsets' ||
      method.record === 'taken' ||
      method.takes?.[0]?.is === 'consumer' ||
      !args[0]
    )
      return;
    for (const { value, at, isRecord: isWhole } of positionsIn(state, args[0])) {
      const isText = profileOf(client).behaviour.offsets === 'string';
      const detail = isWhole
        ? 'record'
        : isConsumedOffset(value)
          ? 'offset'
          : isText && isAppended(value)
            ? 'appended'
            : undefined;
      if (detail !== undefined)
        report({
          kind: 'raw-offset',
          detail,
          site: site.beside(at),
          client,
          operation: 'sendOffsets',
          call: site,
        });
    }
  },
});

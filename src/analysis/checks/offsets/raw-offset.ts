/*
 * Rule: require-next-offset
 *
 * Reports `sendOffsets` with the offset of a consumed record. Kafka expects the offset of the next record to
 * read, which is one more.
 *
 * Reported, in eachMessage:
 *   await tx.sendOffsets(offsetsAt(message.offset));
 * Accepted:
 *   await tx.sendOffsets(offsetsAt(String(BigInt(message.offset) + 1n)));
 */
import { profileOf, typeOf } from '../../../clients/index.js';
import type { State } from '../../domain/state.js';
import { fieldNameOf, nameIn, shapeOf, type Term, type Value, type Values } from '../../domain/values.js';
import type { Location } from '../../ir/instructions.js';
import { about, type Check } from '../check.js';
import type { DetailOf } from '../finding-kind.js';

const TO_NUMBER: ReadonlySet<string> = new Set(['Number', 'BigInt', 'parseInt', 'unary+', 'Math.max']);

/** Whether a term changes the representation of an offset, or selects one, and keeps its value. */
const isConversion = ({ op, name }: Term): boolean =>
  op === 'typed' ||
  ((op === 'built-in' || op === 'method' || op === 'operator') &&
    (TO_NUMBER.has(name) || name === 'String' || name === 'toString'));

const isEmptyText = (value: Value): boolean => value.kind === 'constant' && value.value === '';

const isField = (value: Value | undefined, name: string): boolean =>
  value?.kind === 'term' &&
  (value.op === 'typed' ? isField(value.args[0], name) : fieldNameOf(value) === name);

/**
 * Recognises consumed records and their offsets: by their types, by the field names of the clients' payloads
 * (`message`, `messages`), or because the code reads their `key` or `value`.
 */
class Consumed {
  /** Without `values`, a read of `key` or `value` does not identify a record. */
  constructor(private readonly values?: Values) {}

  isList(value: Value | undefined): boolean {
    if (value?.kind !== 'term') return false;
    if (value.shape?.is === 'list' && value.shape.item()?.is === 'record') return true;
    if (
      isField(value, 'messages') ||
      ((value.op === 'part' || value.op === 'typed') && this.isList(value.args[0]))
    ) {
      return true;
    }
    return (
      this.values !== undefined && this.#hasContent(this.values.term('element', [value], { isFresh: true }))
    );
  }

  #hasContent(value: Value): boolean {
    // If the value has a declared type, that decides, and its fields are no evidence.
    return !shapeOf(value) && ['value', 'key'].some((name) => this.values?.isFieldRead(value, name));
  }

  isRecord(value: Value | undefined): boolean {
    const shape = shapeOf(value);
    if (shape?.is === 'record' || (shape?.is === 'client' && typeOf(shape.client, shape.type).isRecord)) {
      return true;
    }
    if (value?.kind !== 'term') return false;
    if (this.#hasContent(value) || (value.op === 'typed' && this.isRecord(value.args[0]))) return true;
    return value.op === 'element' || value.op === 'index' || /^\d/.test(fieldNameOf(value) ?? '')
      ? this.isList(value.args[0])
      : isField(value, 'message');
  }

  /**
   * Whether a value is the unchanged offset of a consumed record. With `asText`, an offset that was converted
   * to a number does not count.
   */
  isOffset(value: Value | undefined, asText = false): boolean {
    if (value?.kind !== 'term') return false;
    const { op, args } = value;
    if (op === 'template' ? args.length === 1 : isConversion(value) || nameIn(value, 'data') === '') {
      return !(asText && TO_NUMBER.has(value.name)) && args.some((arg) => this.isOffset(arg, asText));
    }
    // `offset + ''` only converts the offset to a string.
    if (op === '+') return args.some(isEmptyText) && args.some((arg) => this.isOffset(arg, asText));
    if (op === 'call') {
      return (
        isField(args[0], 'lastOffset') ||
        (args[0]?.kind === 'term' && args[0].op === 'call' && this.isOffset(args[0], asText))
      );
    }
    return fieldNameOf(value) === 'offset' && this.isRecord(args[0]);
  }

  isAppended(value: Value | undefined): boolean {
    if (value?.kind !== 'term') return false;
    if (value.op === '+') {
      return new Consumed().isOffset(value.args[0], true) && value.args[1]?.kind === 'constant';
    }
    return (isConversion(value) || value.op === 'template') && value.args.some((arg) => this.isAppended(arg));
  }
}

/** The `offset` fields of the objects in an argument, and the unknown values in it. */
function positionsIn(
  state: State,
  value: Value,
  depth = 5,
): { value: Value; at?: Location | undefined; isField: boolean }[] {
  const object = value.kind === 'object' && depth > 0 ? state.get(value) : undefined;
  if (!object) return [{ value, isField: false }];
  const offset = object.fields.get('offset');
  if (offset) return [{ value: offset, at: object.written?.get('offset'), isField: true }];
  return [...object.fields.values(), ...object.items].flatMap((part) => positionsIn(state, part, depth - 1));
}

export const rawOffset: Check = ({ interpreter, report }) => ({
  called({ method, client, invocation: { state, site, args } }) {
    if (
      method.operation !== 'sendOffsets' ||
      method.record === 'taken' ||
      method.takes?.[0]?.is === 'consumer' ||
      !args[0]
    ) {
      return;
    }
    const consumed = new Consumed(interpreter.values);
    const isText = profileOf(client).behaviour.offsets === 'string';
    const detailOf = (value: Value, isField: boolean): DetailOf<'raw-offset'> | undefined => {
      if (!isField) return consumed.isRecord(value) || consumed.isList(value) ? 'record' : undefined;
      return consumed.isOffset(value)
        ? 'offset'
        : isText && consumed.isAppended(value)
          ? 'appended'
          : undefined;
    };
    for (const { value, at, isField } of positionsIn(state, args[0])) {
      const detail = detailOf(value, isField);
      if (detail === undefined) continue;
      const call = about({ client, operation: 'sendOffsets', site });
      report({ ...call, kind: 'raw-offset', detail, site: site.beside(at) });
    }
  },
});

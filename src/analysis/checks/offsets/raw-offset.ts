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
import { profileOf, typeOf } from '../../../clients/index.ts';
import { fieldNameOf, shapeOf, type Term, type Value } from '../../domain/values.ts';
import { isPolledBatch } from '../../kafka/consumers/polled-consumers.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { about, type Check } from '../check.ts';
import type { DetailOf } from '../finding-kind.ts';
import { isConversion, keepsValue, positionsIn, TO_NUMBER } from './sent-offsets.ts';

/** Whether a term reads one item of a list: in a loop, as `list[index]` or as `list[0]`. */
const isListItem = (term: Term): boolean =>
  term.op === 'element' || term.op === 'index' || /^\d/.test(fieldNameOf(term) ?? '');

const isEmptyText = (value: Value): boolean => value.kind === 'constant' && value.value === '';

const isField = (value: Value | undefined, name: string): boolean =>
  value?.kind === 'term' &&
  (value.op === 'typed' ? isField(value.args[0], name) : fieldNameOf(value) === name);

/**
 * Recognises consumed records and their offsets: by their types, by the field names of the clients' payloads
 * (`message`, `messages`), or because the code reads their `key` or `value`.
 */
class ConsumedRecords {
  private readonly interpreter: Interpreter | undefined;

  /** Without `interpreter`, neither a poll nor a read of `key` or `value` identifies a record. */
  constructor(interpreter?: Interpreter) {
    this.interpreter = interpreter;
  }

  isList(value: Value | undefined): boolean {
    if (value?.kind !== 'term') return false;
    if (value.shape?.is === 'list' && value.shape.item()?.is === 'record') return true;
    if (isField(value, 'messages')) return true;
    // A part of a list of records, or the same list with a declared type.
    if ((value.op === 'part' || value.op === 'typed') && this.isList(value.args[0])) return true;

    // The code loops over the list, and reads the `key` or `value` of its elements.
    const item = this.interpreter?.values.term('element', [value], { isFresh: true });
    return item !== undefined && this.#hasContent(item);
  }

  /** `await consumer.poll(timeout)`, or its `records(partition)`. Its `nextOffsets()` are no records. */
  #isPolledList(list: Value | undefined): boolean {
    const { interpreter } = this;
    return interpreter !== undefined && list !== undefined && isPolledBatch(interpreter, list);
  }

  #hasContent(value: Value): boolean {
    // If the value has a declared type, that decides, and its fields are no evidence.
    return (
      !shapeOf(value) && ['value', 'key'].some((name) => this.interpreter?.values.isFieldRead(value, name))
    );
  }

  isRecord(value: Value | undefined): boolean {
    const shape = shapeOf(value);
    if (shape?.is === 'record' || (shape?.is === 'client' && typeOf(shape.client, shape.type).isRecord)) {
      return true;
    }
    if (value?.kind !== 'term') return false;
    if (this.#hasContent(value) || (value.op === 'typed' && this.isRecord(value.args[0]))) return true;
    if (isListItem(value) && this.#isPolledList(value.args[0])) return true;
    return isListItem(value) ? this.isList(value.args[0]) : isField(value, 'message');
  }

  /**
   * Whether a value is the unchanged offset of a consumed record. With `asText`, an offset that was converted
   * to a number does not count.
   */
  isOffset(value: Value | undefined, asText = false): boolean {
    if (value?.kind !== 'term') return false;
    const { op, args } = value;
    if (keepsValue(value)) {
      if (asText && TO_NUMBER.has(value.name)) return false;
      return args.some((arg) => this.isOffset(arg, asText));
    }
    // `offset + ''` only converts the offset to a string.
    if (op === '+') return args.some(isEmptyText) && args.some((arg) => this.isOffset(arg, asText));
    if (op === 'call') {
      const [callee] = args;
      // `batch.lastOffset()`
      if (isField(callee, 'lastOffset')) return true;
      // `record.offset()`, as Java has it
      if (isField(callee, 'offset')) return this.isOffset(callee, asText);
      // The fresh result of an unknown call, such as `lastOffset()`, is a `call` term around the call itself.
      return callee?.kind === 'term' && callee.op === 'call' && this.isOffset(callee, asText);
    }
    return fieldNameOf(value) === 'offset' && this.isRecord(args[0]);
  }

  /** Whether a constant is appended to an offset that is a string: `message.offset + 1` makes '41' of '4'. */
  isAppended(value: Value | undefined): boolean {
    if (value?.kind !== 'term') return false;
    if (value.op === '+') {
      // `true` asks for an offset that is still a string. Without `interpreter`, a `key` or `value` is no
      // evidence.
      return new ConsumedRecords().isOffset(value.args[0], true) && value.args[1]?.kind === 'constant';
    }
    return (isConversion(value) || value.op === 'template') && value.args.some((arg) => this.isAppended(arg));
  }
}

export const rawOffset: Check = ({ interpreter, report }) => ({
  called({ method, client, invocation: { state, site, args } }) {
    if (method.operation !== 'sendOffsets' || !args[0]) return;
    // The method takes the record or the consumer, and works out the offset itself.
    if (method.record === 'taken' || method.takes?.[0]?.is === 'consumer') return;

    const consumed = new ConsumedRecords(interpreter);
    const isText = profileOf(client).behaviour.offsets === 'string';
    const detailOf = (value: Value, isOffsetField: boolean): DetailOf<'raw-offset'> | undefined => {
      if (!isOffsetField) return consumed.isRecord(value) || consumed.isList(value) ? 'record' : undefined;
      if (consumed.isOffset(value)) return 'offset';
      return isText && consumed.isAppended(value) ? 'appended' : undefined;
    };

    for (const { value, at, isOffsetField } of positionsIn(state, args[0])) {
      const detail = detailOf(value, isOffsetField);
      if (detail === undefined) continue;
      const call = about({ client, operation: 'sendOffsets', site });
      report({ ...call, kind: 'raw-offset', detail, site: site.beside(at) });
    }
  },
});

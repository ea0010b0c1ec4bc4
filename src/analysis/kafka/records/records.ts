/* The symbolic value of the records that a send carries. */
import { oncePer } from '../../../support/memoize.ts';
import { profileOf } from '../../../clients/index.ts';
import { structuralValueOf } from '../../domain/reachability.ts';
import type { State } from '../../domain/state.ts';
import {
  Flag,
  hasFlag,
  partsOf,
  constantTextOf,
  union,
  type Term,
  type Value,
  type Values,
} from '../../domain/values.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { asWritten } from '../../engine/objects/overrides.ts';
import type { ClientCall, OperationEvent } from '../events.ts';

/** How a record is delivered is not part of what it is. */
export const DELIVERY_FIELDS: ReadonlySet<string> = new Set([
  'headers',
  'timestamp',
  'acks',
  'timeout',
  'compression',
]);

/** How many levels of objects and lists in the argument of a send are searched for ignored fields. */
const CONTENT_DEPTH = 5;

/** The symbolic value of what a send gets, without the `ignored` fields. */
function contentOf(
  values: Values,
  state: State,
  value: Value,
  depth: number,
  ignored = DELIVERY_FIELDS,
): Value {
  const object = value.kind === 'object' && depth > 0 ? state.get(value) : undefined;
  // An object that may have unlisted parts is taken as a whole, unless it is a plain object (a `record`).
  if (!object || (object.isOpen && object.kind !== 'record')) {
    return structuralValueOf(values, state, asWritten(value));
  }
  // A list that is sent while it seems empty was filled by other code, so it is new data each time.
  if (object.kind === 'list' && object.items.length === 0) {
    return values.term('volatile', [], { flags: Flag.Volatile });
  }
  const fields = [...object.fields].filter(([name]) => !ignored.has(name));
  const parts = [...fields.map(([, field]) => field), ...object.items].map((part) =>
    contentOf(values, state, part, depth - 1, ignored),
  );
  // `{ ...record, headers }` is the same record. The engine keeps a spread in a field named like `[...0]`.
  const isCopy = parts.length === 1 && fields[0]?.[0].startsWith('[...');
  return isCopy && parts[0] ? parts[0] : values.term('content', parts);
}

/** Whether a value derives from anything but constants, the time and random numbers. */
const hasData = oncePer((value: Value): boolean => {
  if (value.kind !== 'term') return value.kind !== 'constant';
  return value.args.length === 0 ? value.op !== 'volatile' : value.args.some(hasData);
});

/** The terms in a value that read the clock or a random number, such as `Date.now()`. */
export const readingsIn = oncePer((value: Value): readonly Term[] => {
  if (value.kind !== 'term' || !hasFlag(value, Flag.Volatile)) return [];
  return value.op === 'volatile' ? [value] : value.args.map(readingsIn).reduce(union, []);
});

/** Whether records hold nothing but the time, so that each reading of the clock makes new ones. */
export const isOnlyTime = (payload: Term): boolean => !hasData(payload) && readingsIn(payload).length > 0;

/**
 * A value in which all readings of the clock are equal, wherever the code makes them. A record that differs
 * only in its timestamp is then the same record.
 */
const timeless = oncePer((value: Value, values: Values): Value => {
  if (value.kind !== 'term' || readingsIn(value).length === 0 || value.freshTerms.includes(value)) {
    return value;
  }
  return values.reapplied(
    value,
    value.args.map((arg) => timeless(arg, values)),
  );
});

/** The topics, keys and values of a send. The time is ignored, unless the records hold no other data. */
export function payloadOf(values: Values, { client, invocation: { state, args, rest } }: ClientCall): Term {
  const parts = rest
    ? [rest]
    : (profileOf(client).recordArguments ?? [0]).flatMap((index) => args[index] ?? []);
  const contents = parts.map((part) => contentOf(values, state, part, CONTENT_DEPTH));
  return values.term(
    'payload',
    contents.some(hasData) ? contents.map((part) => timeless(part, values)) : contents,
  );
}

const ADDRESS_FIELDS: ReadonlySet<string> = new Set([...DELIVERY_FIELDS, 'topic', 'partition']);

/** The keys and values of a send, without its topic. */
export function bodyOf(values: Values, { client, invocation: { state, args, rest } }: ClientCall): Term {
  const parts = rest
    ? [rest]
    : (profileOf(client).recordArguments?.slice(1) ?? [0]).flatMap((at) => args[at] ?? []);
  return values.term(
    'content',
    parts.map((part) => contentOf(values, state, part, CONTENT_DEPTH, ADDRESS_FIELDS)),
  );
}

const ADDRESS_AND_KEY: ReadonlySet<string> = new Set([...ADDRESS_FIELDS, 'key']);

/** The values of a send, without their keys. */
export function recordValuesOf(values: Values, { client, invocation }: ClientCall): Value {
  const { state, args, rest } = invocation;
  const record = rest ?? args[profileOf(client).recordArguments?.[1] ?? 0] ?? values.undefined;
  return contentOf(values, state, record, CONTENT_DEPTH, ADDRESS_AND_KEY);
}

/** The constant strings in the arguments of a send, including its headers, apart from numerals. */
export const stringsSentBy = ({ interpreter, state, invocation }: OperationEvent): string[] =>
  invocation.args
    .flatMap((arg) => partsOf(structuralValueOf(interpreter.values, state, arg)))
    .flatMap((part) => (part.kind === 'term' && part.op === 'data' ? part.args : []))
    .flatMap((part) => constantTextOf(part) ?? [])
    .filter((text) => Number.isNaN(Number(text)));

/**
 * Replaces each awaited result in a value with its call, so that two results of `await encode(order)` are
 * equal. A call with only constant arguments, such as `await fetchNext(10)`, may fetch new data, so its
 * result is kept.
 */
export function inputsOf(interpreter: Interpreter, value: Value, known = new Map<Value, Value>()): Value {
  if (value.kind !== 'term' || !value.freshTerms.some(({ op }) => op === 'await')) return value;
  let inputs = known.get(value);
  if (inputs) return inputs;

  // The value stands for itself meanwhile, so that a cycle ends.
  known.set(value, value);
  const promise = interpreter.awaited.get(value);
  if (promise?.kind === 'term' && !promise.freshTerms.includes(promise)) {
    inputs = inputsOf(interpreter, promise, known);
  } else if (value.freshTerms.includes(value)) {
    inputs = value;
  } else {
    inputs = interpreter.values.reapplied(
      value,
      value.args.map((arg) => inputsOf(interpreter, arg, known)),
    );
  }
  known.set(value, inputs);
  return inputs;
}

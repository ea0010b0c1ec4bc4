/* Tells a send to another topic, such as a dead letter, from one that may repeat a failed send. */
import type { ErrorOrigin, OperationCall } from '../../domain/errors.ts';
import { looksLikeDeadLetter } from '../../name-guesses/records.ts';
import { structuralValueOf } from '../../domain/reachability.ts';
import type { State } from '../../domain/state.ts';
import {
  fieldNameOf,
  libraryNameOf,
  ownersOf,
  partsOf,
  constantTextOf,
  untyped,
  type Term,
  type Value,
} from '../../domain/values.ts';
import type { Invocation, Interpreter } from '../../engine/interpreter.ts';
import { spreadsOf } from '../../engine/objects/object-literals.ts';
import { asWritten } from '../../engine/objects/overrides.ts';
import { inputsOf } from './records.ts';

type Destination = OperationCall['destination'];

const topicNamed = (value: Value): Destination => ({ is: 'topic', value: asWritten(untyped(value)) });

function destinationIn(interpreter: Interpreter, state: State, record: Value): Destination {
  const object = record.kind === 'object' ? state.get(record) : undefined;
  const topic = object?.fields.get('topic');
  if (topic) return topicNamed(topic);
  // The topic may be one level down: in a spread record, or in each of the `messages` or `topicMessages`.
  const list =
    object && (spreadsOf(object)[0] ?? object.fields.get('messages') ?? object.fields.get('topicMessages'));
  const inner = (list && state.get(list)?.items[0]) ?? list ?? record;
  const innerTopic = state.get(inner)?.fields.get('topic');
  if (innerTopic) return topicNamed(innerTopic);
  const content = structuralValueOf(interpreter.values, state, inner);
  return { is: 'record', value: untyped(inputsOf(interpreter, content)) };
}

export function destinationOf(
  interpreter: Interpreter,
  { state, args: [first, second] }: Invocation,
): Destination {
  // `produce(topic, partition, value)`, unlike `send(record)` and `send(record, callback)`.
  const startsWithTopic = second !== undefined && second.kind !== 'closure' && first?.kind !== 'object';
  return first && (startsWithTopic ? topicNamed(first) : destinationIn(interpreter, state, first));
}

function nameOf(callee: Value): string {
  if (callee.kind === 'closure') return callee.fn.name ?? '';
  return libraryNameOf(callee) ?? (callee.kind === 'term' ? callee.name : '');
}

/** The strings, variables and fields that a value is computed from. Any of them may be its topic. */
function sourcesOf(value: Value): Value[] {
  if (value.kind !== 'term') return constantTextOf(value) === undefined ? [] : [value];
  const [first, ...others] = value.args;
  if (!first) return value.op === 'volatile' ? [] : [value]; // the time or a random number is no topic
  if (value.op === 'field') return [value];
  if (value.op === 'index' || value.op === 'part') return sourcesOf(first);

  // The first argument of a call's term is the callee. It is a source only if its name suggests another
  // topic, as in `toDeadLetter(record)`.
  const isCall = (value.op === 'call' || value.op === 'new') && !value.site;
  if (isCall && looksLikeDeadLetter(nameOf(first))) return [first];
  const inputs = isCall || value.op === 'built-in' ? others : value.args;
  return inputs.flatMap(sourcesOf);
}

/** Whether nothing suggests that a send goes to another topic than a failed one. */
export function hasSameDestination(next: Destination, failed: Destination): boolean {
  if (!next || !failed) return false;
  if (next.is === 'topic') {
    // `send({ topic: record.topic, messages })` after `send(record)`.
    const isCopied = fieldNameOf(next.value) === 'topic' && partsOf(next.value).includes(failed.value);
    return next.value === failed.value || isCopied;
  }
  // The topic is hidden in an unknown record. It counts as the same if that record has no new source.
  const [sources, known] = [sourcesOf(next.value), sourcesOf(failed.value)];
  return sources.length > 0 && sources.every((source) => known.includes(source));
}

/** Whether a value is a string, or is read from a module or the environment, as `config.topic` is. */
const isSetting = (value: Value): boolean =>
  constantTextOf(value) !== undefined ||
  ownersOf(value).every(
    (owner) => owner.kind === 'term' && ['field', 'library', 'module'].includes(owner.op),
  );

const fixedTopicsOf = ({ args }: Term): Value[] =>
  args.flatMap((arg) => (arg.kind === 'term' && arg.op === 'content' ? arg.args : [arg])).filter(isSetting);

/** Whether a failed transaction has sent to each topic that a send names with a string or a setting. */
export const hasSameTopics = (payload: Term, { payloads }: ErrorOrigin): boolean =>
  payloads.length > 0 &&
  fixedTopicsOf(payload).every((topic) => payloads.flatMap(fixedTopicsOf).includes(topic));

/* Recognises a call that writes the progress of some records, or acknowledges or deletes their input. */
import { structuralValueOf } from '../../domain/reachability.ts';
import type { Site } from '../../domain/sites.ts';
import {
  constantTextOf,
  fieldNameOf,
  freshTermsOf,
  nameIn,
  ownersOf,
  untyped,
  type Value,
} from '../../domain/values.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import type { Interpreter, Invocation } from '../../engine/interpreter.ts';
import { confirmationNamedBy, type Confirmation } from '../../name-guesses/receipts.ts';
import { pathOfCall } from './effects.ts';
import { fieldsReadBy } from './forwarded-data.ts';
import type { RecordSources } from './record-sources.ts';

export interface ConfirmedInput {
  readonly kind: Confirmation;
  /** The records forward the input, so the call is for them whatever else the entry point does. */
  readonly isForRecords: boolean;
  /** It saves the position of a loop, so the next iteration overwrites it. */
  readonly isLoopCursor: boolean;
}

const isElement = (value: Value | undefined): boolean =>
  !!value && nameIn(untyped(value), 'element') !== undefined;

/** The arguments of a call, and those of the earlier calls in `db('outbox').where({ id }).update(…)`. */
const argumentsInChain = ({ values }: Interpreter, { state, receiver, args }: Invocation): Value[] => [
  ...ownersOf(receiver).flatMap((owner) =>
    owner.kind === 'term' && owner.op === 'call' ? owner.args.slice(1) : [],
  ),
  ...args.map((arg) => structuralValueOf(values, state, arg)),
];

/** The constant strings in a value, and the names of its keys. */
function textsIn(value: Value): string[] {
  if (value.kind !== 'term') return [constantTextOf(value) ?? ''];
  if (value.op === 'data') return [...value.name.split(','), ...value.args.flatMap(textsIn)];
  // `strings` is the text of a tagged template, which may be SQL.
  const isText = value.op === 'template' || value.op === '+' || nameIn(value, 'operator') === 'strings';
  return isText ? [value.args.flatMap(textsIn).join('?')] : [];
}

/** The same for the fields that were assigned before `row.save()` or `repository.save(row)`. */
const assignedTextsIn = ({ state, receiver, args }: Invocation): string[] =>
  [receiver, ...args]
    .flatMap((row) => (row.kind === 'term' ? [...(state.heap.get(row)?.fields ?? [])] : []))
    .flatMap(([name, value]) => (fieldNameOf(value) === name ? [] : [name, ...textsIn(value)]));

/** The name of the method or class that a `call` or `new` term has called, as a list of at most one. */
const calleeNamesOf = (value: Value | undefined, op: 'call' | 'new'): string[] =>
  nameIn(value, op) === undefined
    ? []
    : ownersOf(value)
        .flatMap((owner) => fieldNameOf(owner) ?? [])
        .slice(0, 1);

/** The names that may say what a call does. In `db.update(…).where(…)`, the last one does not. */
function pathsOf(callee: Value, call: Invocation): (readonly string[])[] {
  const methods = ownersOf(call.receiver).flatMap((owner) => calleeNamesOf(owner, 'call'));
  const command = calleeNamesOf(call.args[0], 'new'); // `sqs.send(new DeleteMessageCommand(…))`
  return [pathOfCall(callee, call), ...[...methods, ...command].map((name) => [name])];
}

/** Whether a call gets nothing from a loop but one field of its element, unlike `save(shard.id, offset)`. */
function getsOnlyPositionOfElement(given: readonly Value[]): boolean {
  const varying = new Set(given.flatMap(fieldsReadBy).filter((part) => freshTermsOf(part).length > 0));
  const [field] = varying;
  return varying.size === 1 && isElement(field?.args[0]);
}

/** What a call of unknown code confirms, if it follows the commit of the transaction of `begin`. */
export function confirmationOf(
  interpreter: Interpreter,
  sources: RecordSources,
  begin: Site,
  callee: Value,
  call: Invocation,
): ConfirmedInput | undefined {
  const { state, receiver } = call;
  const given = argumentsInChain(interpreter, call);
  const texts = [...given.flatMap(textsIn), ...assignedTextsIn(call)];
  const [kind] = pathsOf(callee, call).flatMap((path) => confirmationNamedBy(path, texts) ?? []);
  if (!kind || !(sources.isSource(begin, receiver) || sources.areIn(begin, state, given))) return undefined;

  const forwarded = sources.forwardedBy(begin);
  const inputs = sources
    .dataIn(state, [receiver, ...given])
    .filter((part) => ownersOf(part).some((owner) => forwarded.includes(owner)));
  // A loop's element and a message come back unless they are deleted. A request does not, and neither does
  // the user in `publish(user); cache.delete(user.id)` who was just loaded.
  const isRoute = behaviourOf(interpreter.entry).overlap === 'requests';
  const comesBack = (input: Value): boolean => isElement(input) || (!isRoute && isArgument(input));
  if (kind === 'disposal' && !inputs.some(comesBack)) return undefined;

  // `update(feed.id, { cursor })` keeps a position for each element, and none for the loop.
  const path = pathOfCall(callee, call);
  const isSingle = confirmationNamedBy(path, path.at(-1) === 'set' ? texts : []) === 'position';
  const isLoopCursor = isSingle && getsOnlyPositionOfElement([receiver, ...given]);
  return { kind, isForRecords: inputs.length > 0, isLoopCursor };
}

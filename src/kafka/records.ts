/* The identity of what is sent. Two sends carry the same records if their identities are equal and no root of it has changed in between. */
import { has, hasAged, Status, type ErrorRecord, type Fault } from '../domain/errors.js';
import { digest } from '../domain/reachability.js';
import { isRecursion, isWithin, type Site } from '../domain/sites.js';
import type { State } from '../domain/state.js';
import { Flag, type Term, type Value, type Values } from '../domain/values.js';
import { isModelCode } from '../modules/project.js';

/** How a record is delivered is not part of what it is. */
const IGNORED_FIELDS: ReadonlySet<string> = new Set([
  'headers',
  'timestamp',
  'acks',
  'timeout',
  'compression',
]);
/** The arguments of rdkafka's `produce`: topic, value and key. */
const POSITIONAL = [0, 2, 3];

function contentOf(values: Values, state: State, value: Value, depth: number): Value {
  const object = value.kind === 'object' && depth > 0 ? state.get(value) : undefined;
  if (!object || (object.isOpen && object.kind !== 'record')) return digest(values, state, value);
  // A buffer that is sent while it seems empty has been filled by other code.
  if (object.kind === 'list' && object.items.length === 0)
    return values.term('volatile', [], { flags: Flag.Volatile });
  const fields = [...object.fields].filter(([name]) => !IGNORED_FIELDS.has(name));
  const parts = [...fields.map(([, field]) => field), ...object.items].map((part) =>
    contentOf(values, state, part, depth - 1),
  );
  // A copy of one record with other headers is that record.
  return parts.length === 1 && parts[0] && fields[0]?.[0].startsWith('[...')
    ? parts[0]
    : values.term('content', parts);
}

export function payloadOf(values: Values, state: State, args: readonly Value[], isPositional: boolean): Term {
  const parts = isPositional ? POSITIONAL.flatMap((index) => args[index] ?? []) : args.slice(0, 1);
  return values.term(
    'payload',
    parts.map((part) => contentOf(values, state, part, 5)),
  );
}

/** Whether a value derives from anything but constants, the time and random numbers. */
const hasData = (value: Value): boolean =>
  value.kind !== 'constant' &&
  (value.kind !== 'term' || (value.args.length === 0 ? value.op !== 'volatile' : value.args.some(hasData)));

/** What a retry library awaits again is taken to be the same, and so is what a handler has put back into its queue. */
function isAged(payload: Term, error: ErrorRecord): boolean {
  if (payload.flags & Flag.Volatile && !hasData(payload)) return true;
  const isLibraryRetry = error.loop && isModelCode(error.loop.at) && has(error, Status.Counted);
  return (
    !has(error, Status.Requeued) &&
    payload.roots.some((root) => hasAged(error, root) && !(isLibraryRetry && root.op === 'await'))
  );
}

/** Whether a loop that counts attempts has fetched its records again: they may be the same or not. */
export const isRefetched = (payload: Term | undefined, error: ErrorRecord): boolean =>
  payload !== undefined &&
  has(error, Status.Counted) &&
  isAged(payload, error) &&
  payload.roots.every((root) => root.op === 'await' || !hasAged(error, root));

/** Whether a send carries records that an error has left in doubt: those of a failed send, which come first, or any of a failed commit. */
export const isSamePayload = (payload: Term | undefined, error: ErrorRecord, fault: Fault): boolean =>
  payload !== undefined &&
  (error.table?.operation === 'send' ? fault.payloads[0] === payload : fault.payloads.includes(payload)) &&
  !isAged(payload, error);

/** Whether a new transaction does what the failed one was to do, judging by its first send. */
export function isSameWork(payload: Term | undefined, error: ErrorRecord, fault: Fault): boolean {
  if (fault.payloads.some((sent) => isAged(sent, error)) || (payload && isAged(payload, error))) return false;
  return fault.payloads.length === 0 || payload === undefined
    ? error.loop !== undefined
    : fault.payloads.includes(payload);
}

const leavesOf = (value: Value): readonly Value[] =>
  value.kind === 'term' && (value.op === 'content' || value.op === 'payload')
    ? value.args.flatMap(leavesOf)
    : [value];

/** Whether a value is one of `leaves`, or an element or a field of one. */
function isPartOf(value: Value | undefined, leaves: readonly Value[]): boolean {
  if (value && leaves.includes(value)) return true;
  return (
    value?.kind === 'term' &&
    /^(?:element|index|part|typed|\.)/.test(value.op) &&
    isPartOf(value.args[0], leaves)
  );
}

/** Whether a send repeats a failed one: with the same records, or in its handler with some of them. */
export function isResent(payload: Term | undefined, site: Site, error: ErrorRecord, fault: Fault): boolean {
  if (isSamePayload(payload, error, fault)) return true;
  const [failed] = fault.payloads;
  if (
    !payload ||
    !failed ||
    !fault.handler ||
    !isWithin(site, fault.handler) ||
    isWithin(fault.site, fault.handler) ||
    isRecursion(fault.site, site)
  )
    return false;
  const leaves = leavesOf(failed);
  return leavesOf(payload).every((leaf) => isPartOf(leaf, leaves));
}

/*
 * Tells records that forward an input from records that only describe it:
 *
 *   publish(row.payload);                      // forwards `row`
 *   publish({ event: 'downloaded', id: row.id });
 */
import { reachableFrom } from '../../../support/work-list.ts';
import {
  fieldNameOf,
  nameIn,
  ownersOf,
  partsOf,
  untyped,
  type Term,
  type Value,
} from '../../domain/values.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { inputsOf } from '../../kafka/records/records.ts';
import { isRequestBody } from '../../models/request-bodies.ts';
import { looksLikeId, looksLikePayload } from '../../name-guesses/receipts.ts';

/** The parts of a literal that hold data: the elements of a list, a spread, and a field such as `payload`. */
function payloadsIn(keys: string, parts: readonly Value[]): readonly Value[] {
  if (keys === '') return parts;
  const names = keys.split(',');
  return parts.filter((part, index) =>
    [names[index] ?? '', fieldNameOf(untyped(part)) ?? ''].some(
      (name) => name.startsWith('[...') || looksLikePayload(name),
    ),
  );
}

/** The values that go into the value of a record as a whole, or with their payload. */
export function wholesIn(interpreter: Interpreter, value: Value): Value[] {
  if (value.kind !== 'term' || value.op === 'template' || value.op === '+') return [];
  if (value.op === 'field' && looksLikeId(value.name)) return [];
  // `await readFile(name)` is the content of `name`, and so is `await (await storage.get(name)).text()`.
  if (value.op === 'await' || value.op === 'call') {
    const sourcesOf = (part: Value): readonly Value[] =>
      part.kind === 'term' ? [...part.args, interpreter.awaited.get(part) ?? part] : [];
    return [...reachableFrom([value], sourcesOf)];
  }

  const parts = value.op === 'data' ? payloadsIn(value.name, value.args) : value.args;
  return [value, ...parts.flatMap((part) => wholesIn(interpreter, part))];
}

/** The objects of which a record has more than ids, as `row` in `{ id: row.id, total: row.total }`. */
export const copiedIn = (interpreter: Interpreter, value: Value): Value[] =>
  fieldsReadBy(value)
    .filter(({ name }) => !looksLikeId(name))
    .flatMap((field) => [...partsOf(field), ...partsOf(inputsOf(interpreter, field))]);

const COMMAND_METHODS: ReadonlySet<string | undefined> = new Set(['post', 'put', 'patch', 'delete']);

/** Whether a field of a request or a job holds its data. For `POST /orders/:id/cancel`, the path does. */
const isBodyField = ({ entry }: Interpreter, name = ''): boolean =>
  looksLikePayload(name) || (name === 'params' && COMMAND_METHODS.has(entry?.route?.method));

/** Whether a value is `request.body`, `job.data` or `await request.json()`, or is read from one. */
function isFromBody(interpreter: Interpreter, value: Value): boolean {
  const isBody = (owner: Value): boolean =>
    (isBodyField(interpreter, fieldNameOf(owner)) && isArgument(owner)) ||
    isRequestBody(interpreter.awaited.get(owner) ?? interpreter.values.undefined) ||
    // NestJS passes the body itself, as in `create(@Body() order)`.
    (nameIn(owner, 'parameter') !== undefined && interpreter.coverage.current.decorators.length > 0);
  return ownersOf(value).some(isBody);
}

/** The fields that a value reads: `job.data.id` for `find(job.data.id)`, and not also `job.data`. */
function fieldsReadBy(value: Value): Term[] {
  if (value.kind !== 'term') return [];
  return value.op === 'field' ? [value] : value.args.flatMap(fieldsReadBy);
}

/** Whether the value of a record has data from the body of a request, or from the data of a job. */
export function hasBodyData(interpreter: Interpreter, value: Value): boolean {
  // `await orders.find(job.data.orderId)` stands for the job's data. `await stockOf(job.data.city)` does not.
  const keys = wholesIn(interpreter, value)
    .filter((whole) => interpreter.awaited.has(whole))
    .flatMap((whole) => fieldsReadBy(inputsOf(interpreter, whole)))
    .filter(({ name }) => looksLikeId(name) || looksLikePayload(name));
  return [...partsOf(value), ...keys].some((part) => isFromBody(interpreter, part));
}

/*
 * Tells records that forward an input from records that only describe it:
 *
 *   publish(row.payload);                      // forwards `row`
 *   publish({ event: 'downloaded', id: row.id });
 */
import { reachableFrom } from '../../../support/work-list.ts';
import { fieldNameOf, partsOf, untyped, type Term, type Value } from '../../domain/values.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { inputsOf } from '../../kafka/records/records.ts';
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

/** The fields that a value reads: `job.data.id` for `find(job.data.id)`, and not also `job.data`. */
function fieldsReadBy(value: Value): Term[] {
  if (value.kind !== 'term') return [];
  return value.op === 'field' ? [value] : value.args.flatMap(fieldsReadBy);
}

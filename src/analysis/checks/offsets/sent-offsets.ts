/* Finds the offsets in the argument of `sendOffsets`, and the conversions around them. */
import type { State } from '../../domain/state.ts';
import { nameIn, ownersOf, untyped, type Term, type Value } from '../../domain/values.ts';
import type { Location } from '../../ir/instructions.ts';
import { classNameOf } from '../../kafka/errors/evaluation.ts';

export const TO_NUMBER: ReadonlySet<string> = new Set(['Number', 'BigInt', 'parseInt', 'unary+', 'Math.max']);

/** Whether a term changes the representation of an offset, or selects one, and keeps its value. */
export function isConversion({ op, name }: Term): boolean {
  if (op === 'typed') return true;
  const isOperation = op === 'built-in' || op === 'method' || op === 'operator';
  return isOperation && (TO_NUMBER.has(name) || name === 'String' || name === 'toString');
}

/** Whether a term keeps the value of an operand, as `` `${offset}` `` and `Number(offset)` do. */
export function keepsValue(term: Term): boolean {
  if (term.op === 'template') return term.args.length === 1;
  // A `data` term is named by its object's keys, so an empty name means a list, as in `[offset]`.
  return isConversion(term) || nameIn(term, 'data') === '';
}

/** The first argument of Java's `new OffsetAndMetadata(offset)`, if the class is unknown code. */
function offsetGivenTo(value: Value): Value | undefined {
  // A new object is a term with a site, around the call itself.
  const [, construction, constructor] = ownersOf(untyped(value));
  if (construction?.kind !== 'term' || construction.op !== 'new') return undefined;
  return classNameOf(constructor)?.endsWith('OffsetAndMetadata') ? construction.args[1] : undefined;
}

/** The `offset` fields of the objects in an argument, and the unknown values in it. */
export function positionsIn(
  state: State,
  value: Value,
  depth = 5,
): { value: Value; at?: Location | undefined; isOffsetField: boolean }[] {
  const wrapped = offsetGivenTo(value);
  if (wrapped) return [{ value: wrapped, isOffsetField: true }];
  const object = value.kind === 'object' && depth > 0 ? state.get(value) : undefined;
  if (!object) return [{ value, isOffsetField: false }];
  const offset = object.fields.get('offset');
  if (offset) return [{ value: offset, at: object.written?.get('offset'), isOffsetField: true }];
  return [...object.fields.values(), ...object.items].flatMap((part) => positionsIn(state, part, depth - 1));
}

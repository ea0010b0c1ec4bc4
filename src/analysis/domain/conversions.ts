/* The built-in conversions with which programs normalise the name or the code of an error. */
import type { Primitive } from '../ir/instructions.ts';

type Conversion = (value: Primitive) => Primitive;

const ofText =
  (convert: (text: string) => string): Conversion =>
  (value) =>
    typeof value === 'string' ? convert(value) : undefined;

/** By name, as in `String(code)` and `name.trim()`. Each gives undefined where it does not apply. */
export const CONVERSIONS: ReadonlyMap<string, Conversion> = new Map<string, Conversion>([
  ['String', String],
  ['Number', Number],
  ['toString', (value) => value?.toString()],
  ['toLowerCase', ofText((text) => text.toLowerCase())],
  ['toUpperCase', ofText((text) => text.toUpperCase())],
  ['trim', ofText((text) => text.trim())],
]);

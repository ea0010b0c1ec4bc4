/* The built-in conversions with which programs normalise the name or the code of an error. */
import type { Primitive } from '../ir/instructions.js';

type Conversion = (value: Primitive) => Primitive;

const ofText =
  (convert: (text: string) => string): Conversion =>
  (value) =>
    typeof value === 'string' ? convert(value) : undefined;

/**
 * Functions of one argument and methods without any. Each gives undefined if it does not apply to the value.
 */
export const CONVERSIONS: ReadonlyMap<string, Conversion> = new Map<string, Conversion>([
  ['String', String],
  ['Number', Number],
  ['toString', (value) => value?.toString()],
  ['toLowerCase', ofText((text) => text.toLowerCase())],
  ['toUpperCase', ofText((text) => text.toUpperCase())],
  ['trim', ofText((text) => text.trim())],
]);

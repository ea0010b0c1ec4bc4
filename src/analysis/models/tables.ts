/*
 * The built-ins that are evaluated only where they build or search a constant table. Elsewhere their results
 * stay symbolic.
 */
import { CONVERSIONS } from '../domain/conversions.js';
import { heapObject } from '../domain/heap.js';
import { isNullish, constantTextOf, type Value } from '../domain/values.js';
import { allocate } from '../engine/collections.js';
import { keysOf, nameOf } from '../engine/keys.js';
import type { Invocation, Machine, Native } from '../engine/machine.js';
import { hasProperty } from '../engine/objects.js';
import { isSetUp, isTableCode } from '../engine/tables/tables.js';
import { uninterpreted } from '../engine/calls/unknown-calls.js';
import { computing } from './intrinsics.js';

type Compute = (m: Machine, call: Invocation, first: Value, second: Value) => Value | undefined;

/** A conversion of a row's constant, such as `Number(key)` in a loop over `Object.entries(TABLE)`. */
function converted(m: Machine, { round }: Invocation, name: string, value: Value): Value | undefined {
  const result = round && value.kind === 'constant' ? CONVERSIONS.get(name)?.(value.value) : undefined;
  return result === undefined ? undefined : m.values.constant(result);
}

/** The result of a method of constants, such as `NAMES.join('|')` or `name.endsWith('_FAILED')`. */
export function foldedMethod(m: Machine, call: Invocation): Value | undefined {
  const { state, site, receiver, args, method: name = '' } = call;
  if (args.length === 0) return converted(m, call, name, receiver);
  const [text, part] = [receiver, args[0]].map(constantTextOf);
  if (receiver.kind === 'term' || part === undefined || args.length > 1 || !isTableCode(m, state, call)) {
    return undefined;
  }
  const list = state.get(receiver);
  if (
    name === 'join' &&
    list?.isExact &&
    list.items.every((item) => item.kind === 'constant' && !isNullish(item))
  ) {
    return m.values.constant(list.items.map(nameOf).join(part));
  }
  if (text === undefined) return undefined;
  if (name === 'includes' || name === 'startsWith' || name === 'endsWith') {
    return m.values.constant(text[name](part));
  }
  const items = name === 'split' ? text.split(part).map((word) => m.values.constant(word)) : undefined;
  return items && allocate(m, state, site, heapObject('list', { items }));
}

const hasOwn: Compute = (m, call, table, key) => hasProperty(m, call.state, key, table, call);

const FUNCTIONS: Readonly<Record<string, Compute>> = {
  'Object.hasOwn': hasOwn,
  'Object.hasOwnProperty.call': hasOwn,
  'Object.prototype.hasOwnProperty.call': hasOwn,
  'Reflect.has': hasOwn,
  'Object.keys': (m, call, table) => keysOf(m, call.state, table, call),
  'Object.create': (m, call, prototype) =>
    prototype === m.values.constant(null) && call.args.length === 1 && isSetUp(m, call.state, call)
      ? allocate(m, call.state, call.site, heapObject('record'))
      : undefined,
  Number: (m, call, value) => converted(m, call, 'Number', value),
  String: (m, call, value) => converted(m, call, 'String', value),
  RegExp: (m, { args }) => m.values.term('operator', args, { name: 'regexp' }),
};

export const TABLE_NATIVES: ReadonlyMap<string, Native> = new Map([
  ...Object.entries(FUNCTIONS).map(([name, compute]): [string, Native] => [
    name,
    computing(
      (m, call, first, second) =>
        compute(m, call, first, second) ?? uninterpreted(m, m.values.undefined, call, 'built-in', { name }),
    ),
  ]),
  [
    'inherited.hasOwnProperty',
    computing(
      (m, call, key) =>
        hasOwn(m, call, call.receiver, key) ??
        uninterpreted(m, call.receiver, call, 'method', { name: 'hasOwnProperty' }),
    ),
  ],
]);

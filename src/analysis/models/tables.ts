/*
 * The built-ins that are evaluated only where they build or search a constant table. Elsewhere their results
 * stay symbolic.
 */
import { CONVERSIONS } from '../domain/conversions.ts';
import { heapObject } from '../domain/heap.ts';
import { isNullish, constantTextOf, type Value } from '../domain/values.ts';
import { allocate } from '../engine/collections/collections.ts';
import { keysOf, nameOf } from '../engine/objects/keys.ts';
import type { Invocation, Interpreter, Native } from '../engine/interpreter.ts';
import { hasProperty } from '../engine/objects/objects.ts';
import { isSetUp, isTableCode } from '../engine/tables/tables.ts';
import { uninterpreted } from '../engine/calls/unknown-calls.ts';
import { computing } from './intrinsics.ts';

type Compute = (interpreter: Interpreter, call: Invocation, first: Value, second: Value) => Value | undefined;

/** A conversion of a row's constant, such as `Number(key)` in a loop over `Object.entries(TABLE)`. */
function converted(
  interpreter: Interpreter,
  { rowIteration }: Invocation,
  name: string,
  value: Value,
): Value | undefined {
  const result = rowIteration && value.kind === 'constant' ? CONVERSIONS.get(name)?.(value.value) : undefined;
  return result === undefined ? undefined : interpreter.values.constant(result);
}

/** The result of a method of constants, such as `NAMES.join('|')` or `name.endsWith('_FAILED')`. */
export function foldedMethod(interpreter: Interpreter, call: Invocation): Value | undefined {
  const { state, site, receiver, args, method: name = '' } = call;
  if (args.length === 0) return converted(interpreter, call, name, receiver);
  const [receiverText, argumentText] = [receiver, args[0]].map(constantTextOf);
  if (
    receiver.kind === 'term' ||
    argumentText === undefined ||
    args.length > 1 ||
    !isTableCode(interpreter, state, call)
  ) {
    return undefined;
  }

  const list = state.get(receiver);
  if (
    name === 'join' &&
    list?.isExact &&
    list.items.every((item) => item.kind === 'constant' && !isNullish(item))
  ) {
    return interpreter.values.constant(list.items.map(nameOf).join(argumentText));
  }

  if (receiverText === undefined) return undefined;
  if (name === 'includes' || name === 'startsWith' || name === 'endsWith') {
    return interpreter.values.constant(receiverText[name](argumentText));
  }
  const items =
    name === 'split'
      ? receiverText.split(argumentText).map((word) => interpreter.values.constant(word))
      : undefined;
  return items && allocate(interpreter, state, site, heapObject('list', { items }));
}

const hasOwn: Compute = (interpreter, call, table, key) =>
  hasProperty(interpreter, call.state, key, table, call);

const FUNCTIONS: Readonly<Record<string, Compute>> = {
  'Object.hasOwn': hasOwn,
  'Object.hasOwnProperty.call': hasOwn,
  'Object.prototype.hasOwnProperty.call': hasOwn,
  'Reflect.has': hasOwn,
  'Object.keys': (interpreter, call, table) => keysOf(interpreter, call.state, table, call),
  'Object.create': (interpreter, call, prototype) =>
    prototype === interpreter.values.constant(null) &&
    call.args.length === 1 &&
    isSetUp(interpreter, call.state, call)
      ? allocate(interpreter, call.state, call.site, heapObject('record'))
      : undefined,
  Number: (interpreter, call, value) => converted(interpreter, call, 'Number', value),
  String: (interpreter, call, value) => converted(interpreter, call, 'String', value),
  RegExp: (interpreter, { args }) => interpreter.values.term('operator', args, { name: 'regexp' }),
  // An editor may run the plugin on a Node.js that has no `RegExp.escape`.
  'RegExp.escape': ({ values }, _, value) => {
    const text = constantTextOf(value);
    return text === undefined ? undefined : values.constant(text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  },
};

export const TABLE_NATIVES: ReadonlyMap<string, Native> = new Map([
  ...Object.entries(FUNCTIONS).map(([name, compute]): [string, Native] => [
    name,
    computing(
      (interpreter, call, first, second) =>
        compute(interpreter, call, first, second) ??
        uninterpreted(interpreter, interpreter.values.undefined, call, 'built-in', { name }),
    ),
  ]),
  [
    'inherited.hasOwnProperty',
    computing(
      (interpreter, call, key) =>
        hasOwn(interpreter, call, call.receiver, key) ??
        uninterpreted(interpreter, call.receiver, call, 'method', { name: 'hasOwnProperty' }),
    ),
  ],
]);

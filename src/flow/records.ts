import { DELIVERY_OPTIONS } from '../clients/argument-shapes.js';
import { list, object, textOf, type Value, unnamed, unknown } from '../model/value.js';

/** The names of headers that say which attempt it is. */
const ATTEMPT = /attempt|retry|retries|tries/i;

/**
 * What an argument of a send says of the records themselves. They are the same when they are sent again with a longer time-out, or
 * with a header that counts the attempts.
 */
export function recordsIn(argument: Value): Value {
  return without(argument, (name) => DELIVERY_OPTIONS.has(name), 6);
}

function without(value: Value, isLeftOut: (name: string) => boolean, depth: number): Value {
  if (depth === 0) return value;
  if (value.kind === 'list') {
    // `[...messages]` is those messages.
    const [only] = value.items;
    if (only?.kind === 'unknown' && only.text.startsWith('...') && value.key === list([only], true).key)
      return unknown(only.text.slice(3), only.varies, only.holds);
    const items = value.items.map((item) => without(item, () => false, depth - 1));
    return items.every((item, index) => item === value.items[index]) ? value : list(items, value.many);
  }
  if (value.kind !== 'object') return value;
  const fields = new Map<string, Value>();
  let isChanged = false;
  for (const [name, field] of value.fields) {
    const rest = without(field, (inner) => name === 'headers' && ATTEMPT.test(inner), depth - 1);
    const isGone = isLeftOut(name) || (rest !== field && rest.kind === 'object' && rest.fields.size === 0);
    if (!isGone) fields.set(name, rest);
    isChanged ||= isGone || rest !== field;
  }
  if (!isChanged) return value;
  // `{ ...record, timeout }` is that record.
  const spread = fields.size === 1 ? fields.get(unnamed(0)) : undefined;
  return (
    spread ??
    object(
      `{${[...fields]
        .map(([name, field]) => `${name}:${textOf(field)}`)
        .sort()
        .join()}}`,
      fields,
      value.open,
    )
  );
}

/** Records that were given another topic, and so are other records; undefined for what is none. */
export function redirected(records: Value, topic: Value): Value | undefined {
  const text = `${textOf(records)}>${textOf(topic)}`;
  if (records.kind === 'unknown') return unknown(text, records.varies, records.holds);
  return records.kind === 'object'
    ? object(text, new Map(records.fields).set('topic', topic), records.open, records.varies)
    : undefined;
}

/** A text without the turns with which its values change. */
export const ofItems = (text: string): string => text.replaceAll(/\|[\d,]+\|/g, '||');

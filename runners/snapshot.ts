// Printed with every adapter.

const LISTS = ['topicMessages', 'messages', 'topics', 'partitions'];
const FIELDS = ['topic', 'partition', 'offset', 'key', 'value', 'headers', 'timestamp'];

/** Copies records or offsets: the client gets them after the earlier calls, and by then the work may have reused them. */
export function snapshot<T>(argument: T): T {
  if (typeof argument !== 'object' || argument === null) return argument;
  if (Symbol.iterator in argument) return Array.from(argument as Iterable<unknown>, snapshot) as T;
  const source = argument as Record<string, unknown>;
  const copy = { ...source };
  for (const name of LISTS) if (name in source) copy[name] = snapshot(source[name]);
  for (const name of FIELDS) if (name in source) copy[name] = copyData(source[name]);
  return copy as T;
}

/** An instance of another class, or a cycle, stays as it is: a serializer may need what a copy would lack. */
function copyData(data: unknown, parents: unknown[] = []): unknown {
  if (typeof data !== 'object' || data === null || parents.includes(data)) return data;
  if (Buffer.isBuffer(data)) return Buffer.from(data);
  const copy = (part: unknown) => copyData(part, [...parents, data]);
  const prototype = Object.getPrototypeOf(data) as object | null;
  if (prototype === Array.prototype) return (data as unknown[]).map(copy);
  if (prototype === Map.prototype)
    return new Map(Array.from(data as Map<unknown, unknown>, ([key, value]) => [key, copy(value)]));
  if (prototype !== Object.prototype && prototype !== null) return data;
  const properties = Object.getOwnPropertyDescriptors(data);
  for (const property of Object.values(properties)) if (property.value) property.value = copy(property.value);
  return Object.create(prototype, properties);
}

/** A method that passes on its first argument as it is at the call. */
export function withSnapshot<A extends unknown[], R>(method: (...args: A) => R): (...args: A) => R {
  return (...[first, ...rest]) => method(...([snapshot(first), ...rest] as A));
}

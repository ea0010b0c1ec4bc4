/*
 * Supplies `getOrInsert` and `getOrInsertComputed` where `Map` and `WeakMap` lack them. An editor runs the
 * rules on its own Node.js, which may be 22 or 24. Other plugins in that process see these methods too, so
 * like the standard ones they do not call a subclass's `get`, `has` or `set`.
 */

for (const prototype of [Map.prototype, WeakMap.prototype as Map<unknown, unknown>]) {
  const methods = {
    getOrInsert(key: unknown, value: unknown): unknown {
      if (!prototype.has.call(this, key)) prototype.set.call(this, key, value);
      return prototype.get.call(this, key);
    },
    getOrInsertComputed(key: unknown, compute: (key: unknown) => unknown): unknown {
      if (!prototype.has.call(this, key)) prototype.set.call(this, key, compute(key));
      return prototype.get.call(this, key);
    },
  };
  for (const [name, value] of Object.entries(methods)) {
    if (name in prototype) continue;
    Object.defineProperty(prototype, name, { value, writable: true, configurable: true });
  }
}

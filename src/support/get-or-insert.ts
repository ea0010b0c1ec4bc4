/*
 * Supplies `getOrInsert` and `getOrInsertComputed` where `Map` and `WeakMap` lack them. An editor runs the
 * rules on its own Node.js, which may be 22 or 24. Other plugins in that process see these methods too, so
 * they behave like the standard ones.
 */

const methods = {
  getOrInsert<K, V>(this: Map<K, V>, key: K, value: V): V {
    if (!this.has(key)) this.set(key, value);
    return this.get(key) as V;
  },
  getOrInsertComputed<K, V>(this: Map<K, V>, key: K, compute: (key: K) => V): V {
    if (!this.has(key)) this.set(key, compute(key));
    return this.get(key) as V;
  },
};

for (const { prototype } of [Map, WeakMap]) {
  for (const [name, value] of Object.entries(methods)) {
    if (name in prototype) continue;
    Object.defineProperty(prototype, name, { value, writable: true, configurable: true });
  }
}

/** Where computed values are kept: a Map or a WeakMap. */
interface Store<K, V> {
  get(key: K): V | undefined;
  has(key: K): boolean;
  set(key: K, value: V): unknown;
}

/** Memoizes a function by its first argument, in a given store. */
export const cachedIn =
  <K, Rest extends unknown[], V>(values: Store<K, V>, compute: (key: K, ...rest: Rest) => V) =>
  (key: K, ...rest: Rest): V => {
    const known = values.get(key);
    if (known !== undefined || values.has(key)) return known as V;
    const value = compute(key, ...rest);
    values.set(key, value);
    return value;
  };

/** Memoizes a function by its argument. */
export const onceByKey = <K, V>(compute: (key: K) => V): ((key: K) => V) =>
  cachedIn(new Map<K, V>(), compute);

/**
 * Memoizes a function by its first argument (a node, a variable, a file), for as long as that object lives.
 * Further arguments are not part of the key, so they must not change the result.
 */
export const oncePer = <K extends object, Rest extends unknown[], V>(
  compute: (key: K, ...rest: Rest) => V,
): ((key: K, ...rest: Rest) => V) => cachedIn(new WeakMap<K, V>(), compute);

/** Computes a value when it is first needed. */
export function lazy<V>(compute: () => V): () => V {
  let known: { readonly value: V } | undefined;
  return () => (known ??= { value: compute() }).value;
}

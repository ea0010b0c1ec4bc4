/** The given items and all that `next` leads to from them, in breadth-first order. `next` is called once for each item. */
export function reachableFrom<T>(start: Iterable<T>, next: (item: T) => Iterable<T>): Set<T> {
  const reached = new Set(start);
  // A set's iterator also visits what is added meanwhile.
  for (const item of reached) for (const successor of next(item)) reached.add(successor);
  return reached;
}

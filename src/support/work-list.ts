/**
 * The given items and all that `next` leads to from them, in breadth-first order. `next` is called once for
 * each item.
 */
export function reachableFrom<T>(start: Iterable<T>, next: (item: T) => Iterable<T>): Set<T> {
  const reached = new Set(start);
  // A set's iterator also visits what is added meanwhile.
  for (const item of reached) for (const successor of next(item)) reached.add(successor);
  return reached;
}

/**
 * A test of whether `next` leads from an item to a goal, in any number of steps. Its searches share their
 * results.
 */
export function reachability<T>(
  next: (item: T) => Iterable<T>,
  isGoal: (item: T) => boolean,
): (start: T) => boolean {
  const known = new Map<T, boolean>();
  return (start) => {
    const predecessors = new Map<T, T | undefined>([[start, undefined]]);
    for (const [item] of predecessors) {
      const verdict = known.get(item);
      if (verdict === false) continue;
      if (verdict ?? isGoal(item)) {
        // Every item on the way here leads to the goal too.
        for (let on: T | undefined = item; on !== undefined; on = predecessors.get(on)) known.set(on, true);
        return true;
      }
      for (const successor of next(item)) if (!predecessors.has(successor)) predecessors.set(successor, item);
    }
    for (const [item] of predecessors) known.set(item, false);
    return false;
  };
}

/* Walks prototype chains. Use this instead of following `prototype` in a loop, which may never end. */
import type { HeapObject } from './heap.ts';
import type { Heap } from './state.ts';
import type { Value } from './values.ts';

type Objects = Pick<Heap, 'get'>;

/**
 * A value and its prototypes, nearest first, each once. The last may be unknown, as that of a library's class
 * is. All classes that one expression makes have one address, so a class can be its own base:
 *
 *   for (const plugin of plugins) Service = class extends Service {};
 */
export function prototypeChainOf(heap: Objects, value: Value | undefined): Value[] {
  const chain: Value[] = [];
  for (let at = value; at && !chain.includes(at); at = heap.get(at)?.prototype) chain.push(at);
  return chain;
}

/** The objects of {@link prototypeChainOf} that the heap has. */
export const objectsInChainOf = (heap: Objects, value: Value | undefined): HeapObject[] =>
  prototypeChainOf(heap, value)
    .map((at) => heap.get(at))
    .filter((object) => object !== undefined);

/** Whether a chain leads back into itself. Its real base is then unknown, and may have any member. */
export function hasCyclicChain(heap: Objects, value: Value): boolean {
  const last = prototypeChainOf(heap, value).at(-1) ?? value;
  return heap.get(last)?.prototype !== undefined;
}

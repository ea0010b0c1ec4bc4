/** Adds a value to the set that a map has under a key. */
export function addTo<Key, Item>(map: Map<Key, Set<Item>>, key: Key, item: Item): void {
  const items = map.get(key);
  if (items) {
    items.add(item);
  } else {
    map.set(key, new Set([item]));
  }
}

/** Appends a value to the list that a map has under a key. */
export function appendTo<Key, Item>(map: Map<Key, Item[]>, key: Key, item: Item): void {
  const items = map.get(key);
  if (items) {
    items.push(item);
  } else {
    map.set(key, [item]);
  }
}

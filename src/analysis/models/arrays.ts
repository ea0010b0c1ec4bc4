import { sameNames } from './libraries/library.ts';

/*
 * The methods of arrays, sets and maps that take a callback or another set. Most apply to unknown receivers
 * too.
 */

export const ARRAY_SOURCE = `
function forEach(callback) {
  if (isIdle(this, callback)) return skip(callback);
  for (const item of this) callback(item, indexOf(item));
}
function map(callback) {
  if (isIdle(this, callback)) return this.concat(callback);
  if (isConversion(this, callback)) for (const item of this) return sizedLike([callback(item, indexOf(item))], this);
  const results = [];
  for (const item of this) append(results, callback(item, indexOf(item)));
  return sizedLike(results, this);
}
function flatMap(callback) {
  return map.call(this, callback).flat();
}
function filter(callback) {
  if (isUntracked(this, callback)) return this.slice(callback);
  const results = [];
  for (const item of this) if (callback(item, indexOf(item))) append(results, item);
  return results;
}
function find(callback) {
  if (isUntracked(this, callback)) return this.at(callback);
  for (const item of this) if (callback(item, indexOf(item))) return item;
}
function findLast(callback) {
  return find.call(isUnknown(this) ? this : this.toReversed(), callback);
}
function findIndex(callback) {
  for (const item of this) if (callback(item, indexOf(item))) return indexOf(item);
  return -1;
}
function forEachEntry(callback) {
  for (const [key, value] of this) callback(value, key);
}
function groupBy(rows, callback) {
  const groups = {};
  for (const row of rows) append((groups[callback(row, indexOf(row))] ??= []), row);
  return groups;
}
function some(callback) {
  if (isUntracked(this, callback)) return this.includes(callback);
  for (const item of this) if (callback(item, indexOf(item))) return true;
  return false;
}
function every(callback) {
  if (isUntracked(this, callback)) return this.indexOf(callback);
  for (const item of this) if (!callback(item, indexOf(item))) return false;
  return true;
}
function reduce(callback, initial) {
  let result = initial ?? this[0];
  for (const item of this) result = callback(result, item, indexOf(item));
  return result;
}
function reduceRight(callback, initial) {
  return reduce.call(this.toReversed(), callback, initial);
}
function entries() {
  return map.call(this, (item, index) => [index, item]);
}
function from(items, callback) {
  return isGiven(callback) ? map.call(items, callback) : [...items];
}
async function fromAsync(items, callback) {
  const results = [];
  for await (const item of items) append(results, isGiven(callback) ? await callback(item, indexOf(item)) : item);
  return sizedLike(results, items);
}
function getOrInsert(key, value) {
  return getOrInsertComputed.call(this, key, () => value);
}
function getOrInsertComputed(key, callback) {
  if (!this.has(key)) this.set(key, callback(key));
  return this.get(key);
}
function union(other) {
  return new Set([...this, ...other]);
}
function intersection(other) {
  return filter.call(this, (item) => other.has(item));
}
function difference(other) {
  return filter.call(this, (item) => !other.has(item));
}
function symmetricDifference(other) {
  return union.call(difference.call(this, other), difference.call(other, this));
}
function isSubsetOf(other) {
  return every.call(this, (item) => other.has(item));
}
function isSupersetOf(other) {
  return isSubsetOf.call(other, this);
}
function isDisjointFrom(other) {
  return !some.call(this, (item) => other.has(item));
}
`;

export const ARRAY_MODELS: Readonly<Record<string, string>> = {
  ...sameNames('unknown.', [
    'forEach',
    'map',
    'flatMap',
    'filter',
    'find',
    'some',
    'every',
    'reduce',
    'entries',
    'findLast',
    'reduceRight',
    'getOrInsert',
    'getOrInsertComputed',
  ]),
  // A set is modelled as a list.
  ...sameNames('list.', ['union', 'intersection', 'difference', 'symmetricDifference']),
  ...sameNames('list.', ['isSubsetOf', 'isSupersetOf', 'isDisjointFrom']),
  'table.findIndex': 'findIndex',
  'table.groupBy': 'groupBy',
  'table.forEach': 'forEachEntry',
  'Array.from': 'from',
  'Array.fromAsync': 'fromAsync',
};

import { sameNames } from './libraries/library.js';

/* The methods of arrays that take a callback. They apply to unknown receivers too. */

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
function entries() {
  return map.call(this, (item, index) => [index, item]);
}
function from(items, callback) {
  return isGiven(callback) ? map.call(items, callback) : [...items];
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
  ]),
  'unknown.findLast': 'findLast',
  'table.findIndex': 'findIndex',
  'table.groupBy': 'groupBy',
  'table.forEach': 'forEachEntry',
  'Array.from': 'from',
};

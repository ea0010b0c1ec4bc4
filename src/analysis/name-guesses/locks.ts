/* Guesses whether a call waits for a lock, in the process or in a database. */
import { wordsIn } from './words.ts';

/** Tells the text of an SQL query from a method's name. */
const isQuery = (nameOrQuery: string): boolean => /\s/.test(nameOrQuery);

/**
 * `await mutex.acquire()` and `await takeLease()` may wait for a lock. This can remove a report of
 * overlapping transactions. The words `block` and `clock` do not count.
 */
export const looksLikeLock = (name: string): boolean =>
  /^(?:wait|take|once|setnx|forUpdate)$|^waitFor/i.test(name) ||
  wordsIn(name).some((word) => /(?<![bc])lock|^acquire$|mutex|semaphore|^leases?$/.test(word));

/**
 * A call with the argument `'SELECT pg_advisory_lock(1)'`, or Redis's `'NX'`, may wait for a lock too.
 * `block`, `clock`, `-lock` and `locked` do not count, nor does `FOR UPDATE SKIP LOCKED`, which never waits.
 */
export const looksLikeLockArgument = (text: string): boolean =>
  /(?<![bc-])lock(?!ed)|\bNX\b|FOR UPDATE(?! SKIP)/i.test(text);

/**
 * A hook or a route that mentions `release` may hold a lock for the whole request. This can remove a report
 * of overlapping transactions.
 */
export const looksLikeLockHandover = (name: string): boolean => /^(?:acquire|release|unlock)/.test(name);

/** `release()` and `mutex.unlock()` do not throw, unless they are awaited. This can remove a report. */
export const looksLikeRelease = (path: readonly string[]): boolean =>
  /^(?:release(?:Lock)?|unlock)$/.test(path.at(-1) ?? '');

/**
 * `users.findById(id)` and `query('SELECT …')` only read, unlike `getLock()`. This can add a report of
 * overlapping transactions.
 */
export const looksLikeReading = (nameOrQuery: string): boolean =>
  /^(?:find|get|read|readdir|load|fetch|select|where|first|count|list|stat|json|text|parse|validate|verify)$/.test(
    wordsIn(nameOrQuery)[0] ?? '',
  ) &&
  !/And[A-Z]|OrCreate/.test(nameOrQuery) && // `findOneAndUpdate` and `findOrCreate` also write
  (isQuery(nameOrQuery) || !looksLikeLock(nameOrQuery));

/**
 * A `claimJob()` that writes and throws may be a lock. This can remove a report of overlapping transactions.
 */
export const looksLikeClaim = (path: readonly string[]): boolean =>
  wordsIn(path.at(-1) ?? '').includes('claim');

/** `jobs.tryStart(name)` may take a lock. This can remove a report of overlapping transactions. */
export const looksLikeAttempt = (name: string): boolean => wordsIn(name)[0] === 'try';

/**
 * `jobs.updateMany(…)` and `UPDATE … RETURNING id` write, so they may claim a row. This can remove a report
 * of overlapping transactions.
 */
export const looksLikeWriting = (nameOrQuery: string): boolean =>
  isQuery(nameOrQuery)
    ? /^\s*(?:update|insert|delete)\s|\sreturning\s/i.test(nameOrQuery)
    : wordsIn(nameOrQuery).some((word) =>
        /^(?:update|upsert|modify|claim|conflict|ignore|incr|sadd)$/.test(word),
      );

/**
 * `db.transaction(async (trx) => …)` and `withLock(key, async (lock) => …)` run their callback, and pass its
 * error on. This can add a report in the code that catches that error.
 */
export const looksLikeTransactionScope = (path: readonly string[]): boolean =>
  /(?:^|\.)(?:\$?transaction(?:al|(?:\.set\w+)*\.execute)?|tx|begin|using|(?:with|in|run)\w*(?:Transaction|Lock|Session))$/.test(
    path.join('.'),
  );

/** Unlike `withLock()`, two calls of `db.transaction()` overlap. This can add a report of that overlap. */
export const looksLikeDatabaseTransaction = (path: readonly string[]): boolean =>
  looksLikeTransactionScope(path) && /transaction|\.tx$/i.test(path.join('.')) && !path.some(looksLikeLock);

/** `work.commit()` ends a database's transaction, which is no lock. This can add a report of an overlap. */
export const looksLikeDatabaseEnd = (name: string): boolean => /^(?:commit|rollback)/.test(name);

/** SQLite runs one transaction at a time. This can remove a report of overlapping transactions. */
export const looksLikeSerialDatabase = (libraryName: string): boolean => /sqlite/i.test(libraryName);

/**
 * In a database transaction, `trx.insert(row)` and `query('SELECT …')` lock no existing row. This can add a
 * report of overlapping transactions.
 */
export function looksLikeReadOrInsert(path: readonly string[], query = ''): boolean {
  const verb = /^\s*(\w+) /.exec(query)?.[1]?.toLowerCase() ?? path.at(-1) ?? '';
  return looksLikeReading(verb) || /^(?:insert|create|select)/.test(verb);
}

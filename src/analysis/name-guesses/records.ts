/* Guesses how a function makes records, and so whether a second attempt sends the same ones. */
import { wordsIn } from './words.ts';

/** `toDeadLetter(record)` makes a record for another topic. This can change the rule of a report. */
export const looksLikeDeadLetter = (name: string): boolean =>
  /dead|dl[qt]|park|poison|quarantine|fail|error|reject/i.test(name);

/** `db.release(rows)` offers rows for another send. This can keep a report of an abort after a commit. */
export const looksLikeRowRelease = (name: string): boolean =>
  /^(?:release|unclaim|unlock|requeue)/.test(name) || /^(?:mark|set)\w*(?:Pending|Unsent|Ready)$/.test(name);

const ENCODING_VERBS =
  /^(?:encode|seriali[sz]e|stringify|marshall?|pack|dump|format|compress|gzip|deflate|encrypt|sign|digest|validate|parse)$/;

/**
 * `await registry.encode(id, order)`, `order.toJSON()` and `getSchemaId(topic)` give the same result in a
 * second attempt, unlike `await db.pending(shop)`. This can add a report of a replay.
 */
export function looksLikeEncoding(path: readonly string[]): boolean {
  const [name = '', owner = ''] = path.slice(-2).reverse();
  const words = wordsIn(name).filter((word) => word !== 'async' && word !== 'sync');
  return (
    [words[0], words.at(-1)].some((word = '') => ENCODING_VERBS.test(word)) ||
    /^to(?!Array|List|Promise)[A-Z]|[sS]chema(?:Id)?$/.test(name) || // `cursor.toArray()` may fetch
    (/registry/i.test(owner) && /^(?:id|register|getRegistryId\w*)$/.test(name))
  );
}

/** `await wasPublished(id)` asks whether records were written. This can remove a report of a replay. */
export const looksLikeDeliveryTest = (path: readonly string[]): boolean =>
  wordsIn(path.at(-1) ?? '').some((word) =>
    /^(?:(?:un)?(?:sent|published|delivered|committed|written|processed|seen)|already|exists|contains|has|duplicate|missing|topic)$/.test(
      word,
    ),
  );

/**
 * `readFileSync(path)` and `statement.all(shop)` may give other data each time, although they are not
 * awaited. This can remove a report of a replay.
 */
export const looksLikeFetching = (name: string): boolean =>
  /^(?:read|readdir|load|fetch|query|all|list|next|take|poll|pull|drain|claim|dequeue|snapshot|sample|collect)$/.test(
    wordsIn(name)[0] ?? '',
  );

/** `registry.decode(message.value)` may throw for a bad record. This changes only the advice of a report. */
export const looksLikeParsing = (name: string): boolean =>
  /^(?:parse(?!Int|Float)|decode|deseriali[sz]e|validate|assert|fromBuffer|fromBinary)/.test(name);

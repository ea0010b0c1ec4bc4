/* Guesses which values are streams. */
import { wordsIn } from './words.ts';

/**
 * `orderStream` and the result of `openReader()` are streams, whose `forEach` awaits its callback. This can
 * remove a report.
 */
export const looksLikeStream = (name: string): boolean =>
  /^(?:stream|readable|reader|parser)$/.test(wordsIn(name).at(-1) ?? '');

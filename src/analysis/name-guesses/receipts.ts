/*
 * Guesses whether a call keeps the source of some records from coming back. A name that is not listed here
 * is no receipt, so each of these guesses can add a report of one.
 */
import { wordsIn } from './words.ts';

/** What a call does to the source of some records. */
export type Confirmation =
  /** `saveCursor(row.id)` also confirms all earlier records. */
  | 'position'
  /** `markSent(row)` and `channel.ack(message)` */
  | 'acknowledgement'
  /** `unlink(file)` and `markDone(order)` may also be the program's own work. */
  | 'disposal';

const WRITING_VERBS =
  /^(?:mark|h?set|put|save|store|persist|write|record|update|upsert|advance|commit|checkpoint)$/;
const INSERTING_VERBS = /^(?:insert|create|s?add)$/;
const DISPOSING_VERBS = /^(?:[hx]?del|delete|destroy|remove|[lsz]rem|unlink|rm|rename|complete|confirm)$/;
const ACKNOWLEDGEMENTS = /^(?:x?ack|acknowledge|(?:complete|delete) message)\b/;

const POSITIONS = /\b(?:cursor|checkpoint|offset|watermark|lsn|resume token|last (?:\w+ )?(?:id|seq))s?\b/;
const PUBLISHED = /\b(?:sent|published|forwarded|relayed|outbox)\b/;
const FINISHED =
  /\b(?:processed|done|completed|handled|exported|synced|shipped|dispatched|delivered|position|token)s?\b/;

/** The verb of an SQL statement, and the part that says what it writes: the table and the `SET` clause. */
const SQL_WRITE = /^\s*(?:(update|delete)\s(.*?)(?:\swhere\s|$)|(insert)\s([^(]*))/is;

/**
 * @param path - The names that spell the function.
 * @param texts - The constant strings and the keys in its arguments.
 */
export function confirmationNamedBy(
  path: readonly string[],
  texts: readonly string[],
): Confirmation | undefined {
  const words = wordsIn(path.at(-1) ?? '');
  if (ACKNOWLEDGEMENTS.test(words.join(' '))) return 'acknowledgement';

  const sql = texts.map((text) => SQL_WRITE.exec(text)?.slice(1).filter(Boolean)).find(Boolean);
  const verb = sql?.[0]?.toLowerCase() ?? words[0] ?? '';
  const disposes = DISPOSING_VERBS.test(verb);
  if (!disposes && !WRITING_VERBS.test(verb) && !INSERTING_VERBS.test(verb)) return undefined;

  // The fields of a new row are its data, as in `messages.create({ id, sentAt })`.
  const keys = INSERTING_VERBS.test(verb) ? [] : texts.filter((text) => !/\s/.test(text));
  const subject = (sql ?? [...path.slice(-2), ...keys]).flatMap(wordsIn).join(' ');
  if (POSITIONS.test(subject)) return 'position';
  if (PUBLISHED.test(subject)) return 'acknowledgement';
  return disposes || FINISHED.test(subject) ? 'disposal' : undefined;
}

/** `request.body` and `row.payload` are the data itself, and do not only describe it. */
export const looksLikePayload = (name: string): boolean =>
  /^(?:body|data|payload|content|value|message|record|event|row|item|document)s?$/.test(
    wordsIn(name).at(-1) ?? '',
  );

/** `await enrich(order)` only prepares the records. An awaited call with any other name is other work. */
export const looksLikePreparation = (name: string): boolean =>
  /^(?:encode|decode|seriali[sz]e|compress|enrich|transform|convert|normali[sz]e|build|lookup|authenticate)$/.test(
    wordsIn(name)[0] ?? '',
  );

export const looksLikeId = (name: string): boolean => /^(?:id|key)s?$/.test(wordsIn(name).at(-1) ?? '');

/*
 * Guesses whether a call keeps the source of some records from coming back. A name that is not listed here
 * is no receipt, so each of these guesses can add a report of one.
 */
import { wordsIn } from './words.ts';

/** What a call does to the source of some records. */
export interface Confirmation {
  /** A position, as in `saveCursor(row.id)`, also confirms all earlier records. `markSent(row)` does not. */
  readonly kind: 'position' | 'acknowledgement';
  /** `unlink(file)`, `markDone(order)` and `savePosition(ship)` may also be the program's own work. */
  readonly mayBeOwnWork: boolean;
}

const WRITING_VERBS =
  /^(?:mark|h?set|put|save|store|persist|write|record|update|upsert|advance|commit|checkpoint)$/;
const INSERTING_VERBS = /^(?:insert|create|s?add)$/;
const DISPOSING_VERBS = /^(?:[hx]?del|delete|destroy|remove|[lsz]rem|unlink|rm|rename|complete|confirm)$/;

export const looksLikeAcknowledgement = (name: string): boolean =>
  /^(?:x?ack|acknowledge|(?:complete|delete) message)\b/.test(wordsIn(name).join(' '));

/** The words that say what a write is for. The first match decides. */
const SUBJECTS: readonly (readonly [RegExp, Confirmation])[] = [
  [
    /\b(?:cursor|checkpoint|offset|watermark|lsn|resume token)s?\b/,
    { kind: 'position', mayBeOwnWork: false },
  ],
  [
    /\blast (?:\w+ )?(?:id|seq|sync|synced|sent|published|processed|exported)\b/,
    { kind: 'position', mayBeOwnWork: false },
  ],
  [/\b(?:sent|published|forwarded|relayed|outbox)\b/, { kind: 'acknowledgement', mayBeOwnWork: false }],
  [/\b(?:position|token)s?\b/, { kind: 'position', mayBeOwnWork: true }],
  [
    /\b(?:processed|done|completed?|handled|exported|synced|shipped|dispatched|delivered)\b/,
    { kind: 'acknowledgement', mayBeOwnWork: true },
  ],
];

/** The verb of an SQL statement, and the part that says what it writes: the table and the `SET` clause. */
const SQL_WRITE = /^\s*(?:(update|delete)\s(.*?)(?:\swhere\s|$)|(insert)\s([^(]*))/is;

/**
 * @param path - The names that spell the function.
 * @param texts - The constant strings, keys and names of constants in its arguments.
 */
export function confirmationNamedBy(
  path: readonly string[],
  texts: readonly string[],
): Confirmation | undefined {
  // `findByIdAndUpdate` is an update.
  const name = path.at(-1)?.replace(/^find\w*And/, '') ?? '';
  if (looksLikeAcknowledgement(name)) return { kind: 'acknowledgement', mayBeOwnWork: false };

  const sql = texts.map((text) => SQL_WRITE.exec(text)?.slice(1).filter(Boolean)).find(Boolean);
  const verb = sql?.[0]?.toLowerCase() ?? wordsIn(name)[0] ?? '';
  const disposes = DISPOSING_VERBS.test(verb);
  if (!disposes && !WRITING_VERBS.test(verb) && !INSERTING_VERBS.test(verb)) return undefined;

  // The fields of a new row are its data, as in `messages.create({ id, sentAt })`.
  const keys = INSERTING_VERBS.test(verb) ? [] : texts.filter((text) => !/\s/.test(text));
  const subject = [...(sql ?? path.slice(-2)), ...keys].flatMap(wordsIn).join(' ');
  const named = SUBJECTS.find(([pattern]) => pattern.test(subject))?.[1];
  return named ?? (disposes ? { kind: 'acknowledgement', mayBeOwnWork: true } : undefined);
}

/** `request.body` and `row.payload` are the data itself, and do not only describe it. */
export const looksLikePayload = (name: string): boolean =>
  /^(?:body|data|payload|content|value|message|record|event|row|item|document)s?$/.test(
    wordsIn(name).at(-1) ?? '',
  );

const PREPARING_VERBS =
  /^(?:encode|decode|seriali[sz]e|compress|enrich|transform|convert|normali[sz]e|build|lookup|parse|validate)$/;

/** `await enrich(order)` only prepares the records, if its result is read. */
export const looksLikePreparation = (name: string): boolean => PREPARING_VERBS.test(wordsIn(name)[0] ?? '');

/** `db.query('COMMIT')` and `trx.commit()` end a database's transaction. This can remove a report. */
export const looksLikeCommit = (name = ''): boolean => wordsIn(name)[0] === 'commit';

export const looksLikeId = (name: string): boolean => /^(?:id|key)s?$/.test(wordsIn(name).at(-1) ?? '');

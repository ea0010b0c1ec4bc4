/*
 * Recognises the clients' transaction APIs in source text. These tests only decide what is worth parsing: a false positive costs time,
 * and the engine decides what a call is. They leave out `db.transaction(callback)`, which no client has.
 */

const BEGIN =
  /\.transaction\s*(?:\?\.)?\(\s*\)|\.transaction\.(?:bind|call)\b|\b(?:beginTransaction|initTransactions)/;
const END = /\.(?:commit|abort)\b|\b(?:commit|abort)Transaction/;
const SEND = /\.(?:send|sendBatch|produce)\b/;
const SEND_OFFSETS = /\bsendOffsets/;

/** Whether a text may have the evidence by which a producer of unknown origin is recognised. */
export function spellsTransactionApi(text: string): boolean {
  if (/\b(?:initTransactions|sendOffsetsToTransaction)\b/.test(text)) return true;
  if (/\b(?:begin|commit|abort)Transaction\b/.test(text) && (SEND.test(text) || /Exception\b/.test(text)))
    return true;
  return BEGIN.test(text) && (SEND.test(text) || SEND_OFFSETS.test(text)) && /\btopic/.test(text);
}

/** `with-client`: the calls are analysed only if the file imports a client. */
export type Operations = 'none' | 'with-client' | 'some';

/** A method that a text only declares is the project's own. */
const CALLED_BEGIN =
  /\.transaction\s*(?:\?\.)?\(\s*\)|\.transaction\.(?:bind|call)\b|[.'"](?:beginTransaction|initTransactions)/;

/** A file of types with `sendOffsets` describes a Kafka transaction. Its users are recognised by those types. */
const declaresTransaction = (text: string): boolean =>
  SEND_OFFSETS.test(text) && /\b(?:interface|type) /.test(text) && !/\bclass /.test(text);

/**
 * Whether a text may begin or end a Kafka transaction. Without a client, only a begin or offsets count: too many other APIs have `commit`
 * and `abort`, and a helper that only ends a transaction is entered when it is handed one.
 */
export function operationsIn(text: string): Operations {
  if (
    text.includes('.sendOffsets') ||
    declaresTransaction(text) ||
    (CALLED_BEGIN.test(text) && (SEND.test(text) || /kafka|producer|\btopic|\babort/i.test(text)))
  )
    return 'some';
  return BEGIN.test(text) || END.test(text) || SEND_OFFSETS.test(text) ? 'with-client' : 'none';
}

/** Whether a text may configure, begin, fill or end a transaction with what it imports from another file. */
export const spellsTransactionUse = (text: string): boolean =>
  BEGIN.test(text) ||
  END.test(text) ||
  SEND_OFFSETS.test(text) ||
  /transactional\W?id/i.test(text) ||
  (SEND.test(text) && /transaction/i.test(text));

/** Whether a text may send records. */
export const spellsSend = (text: string): boolean => SEND.test(text) && /\btopic|\.produce\b/.test(text);

/** Whether a text may call a method of a producer or a transaction. */
export const spellsClientCall = (text: string): boolean =>
  BEGIN.test(text) ||
  END.test(text) ||
  SEND_OFFSETS.test(text) ||
  spellsSend(text) ||
  /\b(?:tx|txn|transaction|producer)\.send/i.test(text);

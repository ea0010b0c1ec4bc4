/* The one test of a text for the clients' APIs. It only picks candidates: a false positive costs time, and the engine decides what a call is. */

/** No client has `db.transaction(callback)`, or a builder as in `db.transaction().execute(callback)`. */
const BEGIN =
  /\.transaction\s*(?:\?\.)?\(\s*\)(?!\s*\.(?!then|catch|finally|send|commit|abort))|\.transaction\.(?:bind|call)\b|[.'"](?:beginTransaction|initTransactions)/;
/** Not the setting `enable.auto.commit`, nor an `AbortController`. */
const END =
  /\.commit\b(?<!auto\.commit)(?!['"])|\.abort\b(?<!(?:[cC]ontroller|[aA]bort)\??\.abort)|\b(?:commit|abort)Transaction/;
const SEND = /\.(?:send|sendBatch|produce)\b/;

export interface Spelling {
  /** It begins or ends a transaction, which may be a database's. */
  readonly hasBoundary: boolean;
  /** It begins a transaction beside some word of Kafka's, or sends offsets, or declares a type that does. */
  readonly isKafkaLike: boolean;
  /** It has a database's word for an abort. */
  readonly rollsBack: boolean;
  /** It may have the evidence by which a producer of unknown origin is recognised. */
  readonly identifiesClient: boolean;
  /** It may configure or fill a transaction, if it has a client. */
  readonly usesTransaction: boolean;
  /** It does so in words that are rare in other code. */
  readonly namesTransaction: boolean;
  readonly sendsRecords: boolean;
}

export function spellingOf(code: string): Spelling {
  const [begins, sends] = [BEGIN.test(code), SEND.test(code)];
  const hasOffsets = code.includes('sendOffsets');
  const hasBoundary = begins || hasOffsets || END.test(code);
  const isDeclaration = hasOffsets && /\b(?:interface|type) /.test(code) && !/\bclass /.test(code);
  return {
    hasBoundary,
    isKafkaLike:
      isDeclaration ||
      code.includes('.sendOffsets') ||
      (begins && (sends || /kafka|producer|\btopic|\babort/i.test(code))),
    rollsBack: hasBoundary && /rollback/i.test(code),
    identifiesClient:
      hasBoundary &&
      (/\b(?:initTransactions|sendOffsetsToTransaction)\b/.test(code) ||
        (/\b(?:begin|commit|abort)Transaction\b/.test(code) && (sends || /Exception\b/.test(code))) ||
        (begins && (sends || hasOffsets) && /\btopic|Exception\b/.test(code))),
    usesTransaction: hasBoundary || (sends ? /transaction/i : /transactional\W?id/i).test(code),
    namesTransaction:
      begins ||
      hasOffsets ||
      /transactional\W?id|(?:commit|abort)Transaction|(?:tx|txn|transaction)\W{1,2}(?:send|commit|abort)/i.test(
        code,
      ),
    sendsRecords: sends && /\btopic|\.produce\b|\b(?:tx|txn|transaction|producer)\.send/i.test(code),
  };
}

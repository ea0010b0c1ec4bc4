/*
 * A client that has the Java client's methods need not have its error names. One throws `KafkaTimeoutError`,
 * and another sets `error.errorCode` to 120. This guesses which Java exceptions such a name or code means.
 */
import { ABORTABLE, exceptionsSuggestedBy, type Exceptions } from '../../name-guesses/errors.ts';
import { oncePer } from '../../../support/memoize.ts';
import { isCanonicalName, rowByProtocolCode } from '../../../taxonomy/index.ts';
import { spellingIn } from '../../domain/named-tests.ts';
import { fieldNameOf, isErrorPath, libraryNameOf, type Term } from '../../domain/values.ts';

/** A test for an error by a name or a code that is not KIP-1050's. */
export interface Respelling {
  readonly spelling: string;
  readonly exceptions: Exceptions;
}

/** Undefined if the term tests for no name or code, or for one of KIP-1050's own names. */
export const respellingIn = oncePer((test: Term): Respelling | undefined => {
  const [subject, other] = test.args;
  // `error.errorCode === 120`
  if (test.op === '===' && other?.kind === 'constant' && typeof other.value === 'number') {
    if (!isErrorPath(subject)) return undefined;
    const row = /code|errno/i.test(fieldNameOf(subject) ?? '') ? rowByProtocolCode(other.value) : undefined;
    return { spelling: String(other.value), exceptions: row && [row.id] };
  }

  // A flag such as `error.isAbortable`, or a name such as `error instanceof KafkaTimeoutError`.
  const flag = isErrorPath(test) ? fieldNameOf(test) : undefined;
  const spelling = flag && ABORTABLE.test(flag) ? flag : spellingIn(test);
  if (!spelling || isCanonicalName(spelling) || /^(?:KafkaException|Error)$/.test(spelling)) return undefined;
  return { spelling, exceptions: exceptionsSuggestedBy(spelling, libraryNameOf(other)) };
});

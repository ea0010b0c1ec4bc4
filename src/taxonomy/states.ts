/*
 * The state in which each failure leaves a transaction, and the calls that the producer then accepts.
 * Source: KIP-1050, and KafkaProducer's documentation of `commitTransaction` and `abortTransaction`.
 */
import { CATEGORIES, RETRIABLE_CATEGORIES, type Category } from './categories.ts';
import type { Operation } from './operations.ts';

export type TransactionState =
  /** No transaction has begun. */
  | 'not-begun'
  /** The transaction is still open, but lacks its offsets. */
  | 'missing-offsets'
  /** The transaction can no longer be committed. */
  | 'must-abort'
  /** A commit or an abort has timed out, and may still complete. */
  | 'in-doubt'
  | 'aborted'
  /** The producer is unusable. */
  | 'defunct';

interface StatesAfterFailure {
  /** After either of the retriable categories, once the producer's own retries are spent. */
  readonly retriable: TransactionState;
  readonly abortable: TransactionState;
  readonly configuration: TransactionState;
}

/** An application-recoverable error is not listed, because it always leaves the producer defunct. */
const STATES_AFTER_FAILURE: Readonly<Partial<Record<Operation, StatesAfterFailure>>> = {
  init: { retriable: 'not-begun', abortable: 'not-begun', configuration: 'not-begun' },
  begin: { retriable: 'not-begun', abortable: 'not-begun', configuration: 'not-begun' },
  send: { retriable: 'must-abort', abortable: 'must-abort', configuration: 'must-abort' },
  sendOffsets: { retriable: 'missing-offsets', abortable: 'must-abort', configuration: 'must-abort' },
  commit: { retriable: 'in-doubt', abortable: 'must-abort', configuration: 'must-abort' },
  abort: { retriable: 'in-doubt', abortable: 'defunct', configuration: 'defunct' },
};

/** `same-call` repeats the operation that has failed. Every state also accepts a close. */
const ACCEPTED_CALLS: Readonly<Record<TransactionState, readonly (Operation | 'same-call')[]>> = {
  'not-begun': ['same-call'],
  'missing-offsets': ['same-call', 'send', 'abort'],
  'must-abort': ['abort'],
  'in-doubt': ['same-call'],
  aborted: ['begin', 'abort'],
  defunct: [],
};

/** The state in which an operation leaves its transaction when it fails with an error of that category. */
export function stateAfter(failed: Operation, category: Category): TransactionState {
  const states = STATES_AFTER_FAILURE[failed];
  if (!states || category === 'application-recoverable') {
    return 'defunct';
  }
  if (RETRIABLE_CATEGORIES.includes(category)) {
    return states.retriable;
  }
  return category === 'producer-abortable' ? states.abortable : states.configuration;
}

/** The categories of an operation's errors that leave its transaction in that state. */
export const categoriesLeaving = (failed: Operation, state: TransactionState): Category[] =>
  CATEGORIES.filter((category) => stateAfter(failed, category) === state);

/**
 * Whether a state accepts an operation.
 *
 * @param failed - The operation whose failure has led to the state, if one has.
 */
export function isAccepted(state: TransactionState, next: Operation, failed?: Operation): boolean {
  const accepted = ACCEPTED_CALLS[state];
  return next === 'close' || accepted.includes(next) || (next === failed && accepted.includes('same-call'));
}

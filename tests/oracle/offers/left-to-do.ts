import type { FindingKind } from '../../../src/checks/finding-kind.js';
import type { Invariant } from '../invariants.js';

/** What a suggestion leaves to the author. */
interface Left {
  /** The reports that it may cause; its message says so. */
  readonly brings?: readonly FindingKind[];
  /** The invariants that it may newly break. */
  readonly breaks: readonly Invariant[];
  readonly why: string;
}

/** The suggestions that leave something to do, by rule and message. A fix leaves nothing. */
export const LEFT_TO_DO: Readonly<Record<string, Left>> = {
  'no-abortable-handling-around-abort throwThenGuard': {
    brings: ['unguarded-abort'],
    breaks: ['cause-lost'],
    why: 'The abort stands in a function of its own, which does not know of the error that it is for.',
  },
  'no-commit-after-failed-send surfaceThenAbort': {
    brings: ['left-open'],
    breaks: ['left-open'],
    why: 'Only the author knows where the abort belongs.',
  },
  'no-floating-transaction-call waitThenAbort': {
    brings: ['left-open'],
    breaks: ['left-open'],
    why: 'The error now propagates, and only the author knows where the abort belongs.',
  },
  'no-transactional-send-retry sendOnceThenAbort': {
    brings: ['left-open'],
    breaks: ['left-open'],
    why: 'The loop ended only on success, so there is no abort to reuse.',
  },
  'require-transaction-end abortBeforeOnce': {
    brings: ['abort-loop'],
    breaks: ['aborted-again'],
    why: 'How the catch is to tell that abort from another failure is for the author.',
  },
  'require-transaction-end assignThenCommit': {
    brings: ['abort-after-commit'],
    breaks: ['aborted-after-commit'],
    why: 'The catch knew of no transaction, and now aborts after a failed commit, too.',
  },
  'require-transaction-end beginBeforeThenCommit': {
    brings: ['abort-after-commit'],
    breaks: ['aborted-after-commit'],
    why: 'The catch knew of no transaction, and now aborts after a failed commit, too.',
  },
  'valid-transaction-call renameThenRest': {
    brings: ['invalid-call'],
    breaks: [],
    why: 'The arguments of a method that does not exist were not checked.',
  },
};

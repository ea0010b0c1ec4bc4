import type { FindingKind } from '../../../../src/analysis/checks/finding-kind.ts';
import type { Invariant } from '../../../harness/oracle/invariants.ts';

/** What a suggestion leaves to the author. */
interface Left {
  /** The reports that it may cause. */
  readonly brings?: readonly FindingKind[];
  /** The invariants that it may newly break. */
  readonly breaks: readonly Invariant[];
  readonly why: string;
}

const NEEDS_ABORT: Left = {
  brings: ['left-open'],
  breaks: ['left-open'],
  why: 'The error now propagates, and only the author knows where the abort belongs.',
};

/** The suggestions that leave something to do, by rule and message. A fix leaves nothing. */
export const LEFT_TO_DO: Readonly<Record<string, Left>> = {
  'no-floating-transaction-call await': NEEDS_ABORT,
  'no-floating-transaction-call loop': NEEDS_ABORT,
  'no-operation-outside-transaction sendInside': {
    breaks: ['stale-sequence'],
    why: 'The send is now transactional, so a retry around it, which has a report of its own, also keeps the producer after a failed send.',
  },
  'require-transaction-end beginBefore': {
    brings: ['abort-after-commit'],
    breaks: ['aborted-after-commit'],
    why: 'The catch knew of no transaction, and now aborts after a failed commit, too.',
  },
};

/* The timelines of a file as read-only data: for each transaction, what the program does after each error. */
import type { FindingKind } from './checks/finding-kind.ts';
import type { TSESTree } from '@typescript-eslint/utils';
import type { ClientId } from '../clients/index.ts';
import type { VariantTable } from './domain/variants.ts';

/** One action of a path after an error. */
export type StepKind =
  | 'aborts'
  | 'commits'
  | 'begins'
  | 'initialises'
  | 'closes'
  /** Creates a producer. */
  | 'replaces'
  /** Repeats the failed call. */
  | 'tries-again'
  /** Sends the same records or offsets from another call, in the same transaction. */
  | 'sends-again'
  /** Does the same work in a new transaction. */
  | 'replays'
  /** Seeks the consumer. */
  | 'rewinds'
  /** Does other work. */
  | 'goes-on'
  /** Returns a value that only paths with an error return. */
  | 'returns'
  /** Passes the error to unknown code. */
  | 'passes-on'
  /** Does something that may be the recovery, or that the analysis cannot decide. */
  | 'unseen'
  /** Stores the error where other code can read it. */
  | 'stores'
  /** Ends the process, or sets its exit code. */
  | 'exits'
  /** The error leaves the entry point. */
  | 'surfaces'
  /** Another error leaves in its place. */
  | 'replaced'
  /** The error of an abort is dropped, and the error that led to the abort leaves. */
  | 'yields'
  | 'swallowed'
  /** The error is in a promise that is never awaited. */
  | 'unhandled'
  /** The transaction is still open when the path ends. */
  | 'left-open';

/** Why the outcome of an `unseen` step is not known. */
export type UnseenReason =
  | 'unknown-code'
  /** A test of the error cannot be evaluated. */
  | 'error-test'
  /** A test of a flag, a counter or a collection of the program cannot be evaluated. */
  | 'state-test'
  /** A flag that other entry points assign is tested. */
  | 'shared-test'
  /** State that other entry points read is written. */
  | 'shared-write'
  /** The path waits for a promise that the error may have left unsettled. */
  | 'unsettled'
  /** The records that are sent may be those that have failed. */
  | 'same-records';

/** Lines and columns start at 1. */
export interface TextPosition {
  /** The absolute path of a file other than the analysed one. */
  readonly file?: string;
  readonly line: number;
  readonly column: number;
}

export interface TimelineStep {
  readonly kind: StepKind;
  /** Set for an `unseen` step, unless the reason is unknown code. */
  readonly reason?: UnseenReason | undefined;
  readonly at: TextPosition;
}

/** One path after an error. It has no steps if the analysis lost the path. */
export interface Timeline {
  readonly steps: readonly TimelineStep[];
  /** The variants of the error that take this path. */
  readonly mask: bigint;
  /** Those of them for which it depends on a condition that the analysis could not decide. */
  readonly uncertain: bigint;
  /** That condition, as an `unseen` step. */
  readonly doubt: TimelineStep | undefined;
}

/** A mistake, and the variants of an error that lead to it. */
export interface MistakeCoverage<Finding> {
  /** The finding that is reported for it; undefined if that is reported in another file. */
  readonly finding: Finding | undefined;
  readonly kind: FindingKind;
  readonly mask: bigint;
}

/** What follows the errors of one origin. */
export interface Handling<Finding> {
  readonly timelines: readonly Timeline[];
  readonly coverage: readonly MistakeCoverage<Finding>[];
}

export interface RecordedCall<Finding> extends Handling<Finding> {
  readonly table: VariantTable;
  readonly at: TextPosition;
  /** The source text of the call. */
  readonly text: string;
}

/** A transaction, or the initialisation of a producer. */
export interface RecordedTransaction<Finding> {
  readonly kind: 'transaction' | 'producer';
  readonly client: ClientId;
  /** Undefined for a transaction that an entry point receives. */
  readonly begin: TextPosition | undefined;
  /**
   * The begin, the call in the analysed file that leads to it, or the function that receives the transaction.
   */
  readonly node: TSESTree.Node | undefined;
  readonly calls: readonly RecordedCall<Finding>[];
  /** The application's own errors while the transaction is open. */
  readonly applicationErrors: Handling<Finding>;
  /** The mistakes that need no error. */
  readonly withoutError: readonly MistakeCoverage<Finding>[];
}

export interface Timelines<Finding, Limit> {
  readonly transactions: readonly RecordedTransaction<Finding>[];
  /** The limits that were reached while recording. */
  readonly limits: readonly Limit[];
}

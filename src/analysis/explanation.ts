/* What the `explain` command prints, as read-only data. */
import type { TSESTree } from '@typescript-eslint/utils';
import type { ClientId } from '../clients/index.ts';
import type { SilenceKind } from './checks/silence-reason.ts';
import type { FindingKind } from './checks/finding-kind.ts';
import type { EntryKind } from './engine/entry-points/entry-kinds.ts';
import type { PathEnd } from './engine/interpreter.ts';
import type { Operation, RowId } from '../taxonomy/index.ts';
import type { Finding } from './result.ts';
import type { UnseenReason } from './timeline-result.ts';

/** A line of any file of the project. The path is absolute. */
export interface FileLine {
  readonly file: string;
  readonly line: number;
}

export type StopReason =
  | UnseenReason
  | PathEnd
  | SilenceKind
  /** It is passed to unknown code. */
  | 'passed'
  /** It is passed to a function that counts as reporting it. */
  | 'reported'
  /** The transaction is yielded, or resolves a promise that other code holds. */
  | 'handed-over'
  /** Unknown code receives the producer. */
  | 'producer-passed'
  /** A callback or a listener may end the transaction. */
  | 'held'
  /** The entry point ends without an error, and the transaction is still open. */
  | 'outlives'
  /** The process is assumed to end. */
  | 'assumed-exit'
  /** All the errors that reach a test take the same side. */
  | 'one-sided'
  /** A test that does not read the error has the same result whenever an error reaches it. */
  | 'constant-test'
  /** Unknown code is taken to recover because of its name. */
  | 'recovery-name'
  /** Unknown code is assumed to run its callback once. */
  | 'runs-once'
  /** The error of an abort is dropped while another error is handled. */
  | 'clean-up';

/** The transaction, the error of an operation, or an error of the application's own. */
export type StopSubject = 'transaction' | Operation | 'own';

/** A place where the analysis stopped following errors or a transaction. */
export interface Stop {
  readonly at: FileLine;
  readonly reason: StopReason;
  readonly subjects: ReadonlySet<StopSubject>;
  /** The source text of the function that is called there. */
  readonly callee: string | undefined;
  /** The source text of the test, if one is the cause, and the errors that it has let through. */
  readonly test?: { readonly text: string; readonly errors: ReadonlySet<RowId | 'unknown'> } | undefined;
}

/** A place because of which checks have dropped findings. */
export interface DroppedFindings extends Omit<Stop, 'subjects'> {
  readonly kinds: ReadonlySet<FindingKind>;
}

/**
 * How the client was decided. `declared-or-setting`: the `modules` setting describes this client, and may
 * have given the type.
 */
export type ClientEvidence =
  | { readonly kind: 'created'; readonly at: FileLine }
  | { readonly kind: 'setting'; readonly key: string }
  | { readonly kind: 'declared' | 'declared-or-setting' | 'inferred' | 'runner' };

/** The checks that are off or check less, because the client was inferred or no consumer was recognised. */
export type LimitedChecks = Readonly<Record<'byClient' | 'byConsumer', readonly FindingKind[]>>;

export interface ExplainedTransaction {
  readonly client: ClientId;
  readonly evidence: ClientEvidence;
  readonly limited: LimitedChecks;
  /** Undefined for a transaction that an entry point receives. */
  readonly begin: FileLine | undefined;
  /** The begin, the call that leads to it, or else the first operation. */
  readonly node: TSESTree.Node;
  /** The operations in the analysed file, and the calls that lead to operations. */
  readonly calls: readonly TSESTree.Node[];
  readonly findings: readonly Finding[];
  readonly dropped: readonly DroppedFindings[];
  readonly stops: readonly Stop[];
  /** The entry points that reach it. */
  readonly entries: readonly {
    readonly at: FileLine;
    readonly kind: EntryKind;
    readonly concurrency: string | undefined;
  }[];
}

export interface Explanation {
  readonly transactions: readonly ExplainedTransaction[];
  readonly unresolvedImports: readonly {
    readonly specifier: string;
    readonly reason: 'not-found' | 'outside-root';
  }[];
  /** The lowered functions, as text. */
  ir(): string;
}

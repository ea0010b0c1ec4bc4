/*
 * The data of a handling map. `map --json` writes it almost as it is, so field names and enumerated values
 * belong to the schema.
 */
import type { ReachedLimit } from '../../analysis/result.ts';
import type { StepKind, UnseenReason } from '../../analysis/timeline-result.ts';
import type { ClientId } from '../../clients/index.ts';
import type { RuleName } from '../../rules/index.ts';
import type { Category, Operation, RowId } from '../../taxonomy/index.ts';

/** Adding a field does not change the version; removing one, or changing its meaning, does. */
export const SCHEMA_VERSION = 1;

/** Lines and columns start at 1. */
export interface Place {
  /** Set for a place in another file than the map's. Relative to the working directory. */
  readonly file?: string;
  readonly line: number;
  readonly column: number;
}

/**
 * How well the program handles an error:
 *
 * - `wrong`: a rule reports it.
 * - `suppressed`: a rule would report it, but a comment turns the report off.
 * - `right`: on every path the error is propagated, or the work is retried.
 * - `open`: neither reported nor known to be handled.
 * - `impossible`: the operation does not raise such errors.
 */
export type Verdict = 'right' | 'wrong' | 'suppressed' | 'open' | 'impossible';

export interface MapStep {
  /**
   * `left-to-holder`: the transaction stays open, but no rule reports it. `tests`: a test for errors that
   * cannot occur.
   */
  readonly kind: StepKind | 'left-to-holder' | 'tests';
  /** Present on an `unseen` step. */
  readonly reason?: UnseenReason;
  readonly words: string;
  readonly place: Place;
}

/** The steps of one path after an error. Empty if the analysis lost the path. */
export type Path = readonly MapStep[];

export type ErrorName = RowId | 'unknown';

/** A verdict and its reasons. */
export interface Assessment {
  readonly verdict: Verdict;
  readonly ways: readonly Path[];
  /** The numbers of the table's reports about it. */
  readonly reports: readonly number[];
}

/** What the program does with one error of the taxonomy. */
export interface MapRow extends Assessment {
  readonly row: ErrorName;
}

/** What the program does with the errors of one category. */
export interface Cell {
  readonly category: Category;
  readonly verdict: Verdict;
  /** The rows, grouped by their paths. */
  readonly handling: readonly { readonly rows: readonly ErrorName[]; readonly ways: readonly Path[] }[];
  readonly reports: readonly number[];
  readonly rows: readonly MapRow[];
}

/** One call of an operation. */
export interface OperationLine {
  readonly operation: Operation;
  readonly call: Place;
  /** The source text of the call, shortened to one line. */
  readonly code: string;
  readonly cells: readonly Cell[];
}

/**
 * `own`: an error of the application's own while the transaction is open. `none`: a mistake on a path without
 * an error.
 */
export interface OwnLine extends Assessment {
  readonly of: 'own' | 'none';
}

/** A rule's report. */
export interface MapReport {
  readonly number: number;
  readonly rule: RuleName;
  readonly place: Place;
  readonly message: string;
  /** Present if a comment turns the report off. */
  readonly suppressed?: true;
}

/** A transaction, or the initialisation of a producer. */
export interface TransactionTable {
  readonly of: 'transaction' | 'producer';
  readonly client: ClientId;
  /** The function that begins or receives it; undefined at the top level. */
  readonly within: string | undefined;
  /** Undefined for a transaction that is received. */
  readonly begun: Place | undefined;
  /** If it begins in another file, the call in the map's file that leads there. */
  readonly via?: Place;
  readonly operations: readonly OperationLine[];
  readonly own: readonly OwnLine[];
  readonly reports: readonly MapReport[];
}

export interface MapLimit {
  readonly kind: ReachedLimit['kind'];
  readonly place: Place;
  readonly message: string;
}

/** A call that looks like the begin of a transaction, on an object that could not be traced to a client. */
export interface UnresolvedCall {
  readonly place: Place;
  readonly code: string;
  /** The key of the plugin's settings that would help. */
  readonly setting: 'modules' | 'types';
  readonly message: string;
}

/** What one file does with the errors of its transactions. */
export interface HandlingMap {
  readonly file: string;
  readonly tables: readonly TransactionTable[];
  /**
   * Reports that are not about the handling of an error: an invalid call, a producer's settings, a test that
   * is never true.
   */
  readonly others: readonly MapReport[];
  readonly limits: readonly MapLimit[];
  readonly unresolved: readonly UnresolvedCall[];
  /** True if no limit was reached, no call is unresolved, and every path was followed to its end. */
  readonly complete: boolean;
}

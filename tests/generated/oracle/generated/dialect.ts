import type { CallStyle, ClientId } from '../../../../src/clients/index.ts';

/** The JavaScript with which generated programs use one client. */
export interface Dialect {
  readonly client: ClientId;
  /** How the errors of the operations arrive. */
  readonly style: CallStyle;
  /** The module's head: imports and a producer called `producer`. */
  readonly head: string;
  /** What a program does before its first transaction. */
  readonly setUp: readonly string[];
  /** The name by which a transaction's operations are called. */
  readonly handle: string;
  /** Statements that begin a transaction. */
  readonly begin: readonly string[];
  /** The same for use inside `try`: a variable that says whether it began, and statements that set it. */
  readonly guarded: { readonly name: string; readonly begin: readonly string[] };
  /** Statements that send the offset of the record `next`. */
  readonly sendOffsets: readonly string[];
  /** The fields of the record `next` that are not strings. */
  readonly record: Readonly<Record<string, unknown>>;
  /** Expressions that give a promise. */
  readonly send: (value: string) => string;
  readonly commit: string;
  readonly abort: string;
  readonly close: string;
  /** A send on the producer, for clients that leave it out of the open transaction. */
  readonly sendOutside: string | undefined;
  /** The classes that the tests name. */
  readonly classes: object;
  /** Tests of an error called `e`, each an expression that never throws. */
  readonly tests: readonly [string, ...string[]];
}

/** The context of a generated statement. */
export interface Place {
  readonly depth: number;
  /** The records that a send sends. */
  readonly value: string;
  /** In a loop: one around transactions, or one within a transaction. */
  readonly loop: 'around' | 'within' | undefined;
  /** The transaction continues after the statement. */
  readonly goesOn: boolean;
  /** In a nested function, whose caller continues the transaction. */
  readonly inner: boolean;
  /** In a function that a loop calls. */
  readonly isRepeated?: boolean;
  /** The error was stored, and is examined after the handler. */
  readonly isKept?: boolean;
  /** The begin may have failed, leaving no handle. */
  readonly maybeUnbegun?: boolean;
  /** The flags that enclosing statements test. Testing one again would create dead code. */
  readonly tested?: readonly string[];
  /** The enclosing loops of the same function, the innermost last. */
  readonly loops?: readonly Loop[];
  /** In a switch statement of the innermost loop: a break without a label leaves that. */
  readonly inSwitch?: boolean;
}

/** A loop, by its label. */
export interface Loop {
  readonly label: string;
  readonly is: 'around' | 'within';
}

/** Among the steps of a transaction. */
export const within = (place: Place): Place => ({ ...place, goesOn: true, loop: undefined });

/** In a function of its own. */
export const OUT_OF_LOOPS = { loop: undefined, loops: [], inSwitch: false } as const;

export const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

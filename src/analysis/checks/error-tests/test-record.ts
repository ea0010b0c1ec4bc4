import type { ErrorOrigin } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import type { Entry } from '../../engine/interpreter.ts';
import type { Question } from './tested-properties.ts';

/** One test in the source, with all that has reached it. Only error-checks.ts writes it. */
export interface TestRecord extends Question {
  readonly site: Site;
  /** The test in each chain of calls that has reached it. */
  readonly contexts: Set<Site>;
  readonly origins: Map<Site, ErrorOrigin>;
  readonly entries: Set<Entry | undefined>;
  /** Set if the test reads the error that the transaction runner throws (`error`), or its `cause`. */
  readonly ofRunner: 'error' | 'cause' | undefined;
  /**
   * The fields that lead from the client's error to the object that is tested: `['cause']` for
   * `error.cause.type`.
   */
  readonly path: readonly string[];
  /** It may be true for an error that reaches it, or must not be reported as dead for another reason. */
  canBeTrue: boolean;
  /** Some errors of the operation would pass it, whether or not they reach it. */
  matchesSomeError: boolean;
  /** Errors that do not come from a client's operation may reach it. */
  seesOtherErrors: boolean;
  /** It tests an abort's error, and another operation's too, for abortable ones. See abortable-run.ts. */
  mayRepeatAbort: boolean;
}

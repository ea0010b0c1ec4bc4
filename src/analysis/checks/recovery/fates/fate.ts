/* The possible fates of a producer after an error, and which count as kept. fates.ts computes them. */
import type { ErrorOrigin } from '../../../domain/errors.js';
import type { SilenceReason } from '../../silence-reason.js';

/** What becomes of the producer after an error. */
export type Fate =
  /** The process ends, or begins no further transaction. */
  | 'exits'
  /** Later transactions get another producer. */
  | 'replaced'
  /** It was made for this call alone. */
  | 'discarded'
  /** It goes back to the unknown caller that has passed it in, and the error is thrown to that caller. */
  | 'returned'
  /** Later calls still get it, but it is closed, and a supervisor or a caller may notice that. */
  | 'closed'
  /** Code that the path does not execute, such as a listener, may exit or replace it. */
  | 'unknown'
  /** It is kept, and its abort has succeeded, which with librdkafka shows that it still works. */
  | 'usable'
  /** The same, and the program answers a refusal of that abort, so it keeps only a producer that works. */
  | 'checked'
  /** It is kept, but the failure stops what would make the next call, as `server.close()` does. */
  | 'stopped'
  /** It is kept, unless a function of the project that cannot be seen ends the process. */
  | 'kept-unless-exit'
  /** Nothing recovers it. */
  | 'kept';

/** A fate with the code that decides it. Only `kept` has no silence reason. */
export interface ExplainedFate {
  readonly fate: Fate;
  readonly silenceReason?: SilenceReason | undefined;
}

/** What has become of the producer when a path leaves its entry point. */
export interface Ending {
  readonly fate: Fate;
  /** The path keeps it, but a listener, an error handler or the next call may replace it. */
  readonly mayRecoverLater?: boolean;
  /** Why no later call is known to get it. */
  readonly silenceReasonOf?: (origin: ErrorOrigin) => SilenceReason | undefined;
}

/** Whether a later call can get a broken producer. */
export const isKeptAfterCall = (fate: Fate): boolean => fate === 'kept' || fate === 'kept-unless-exit';

/** Whether the failed call itself, in its handler or its loop, can go on with a broken producer. */
export const isKeptInCall = (fate: Fate): boolean => fate === 'stopped' || isKeptAfterCall(fate);

/** Whether the program has neither stopped nor replaced the producer, even if that still works. */
export const isUnrecovered = (fate: Fate): boolean => fate === 'usable' || isKeptInCall(fate);

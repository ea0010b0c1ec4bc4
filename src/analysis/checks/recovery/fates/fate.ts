/* The possible fates of a producer after an error, and what each means. fates.ts computes them. */
import type { ErrorOrigin } from '../../../domain/errors.ts';
import type { SilenceReason } from '../../silence-reason.ts';

interface FateTraits {
  /** The program has closed or replaced the producer, or has ended. */
  readonly isHandled?: true;
  /** No later transaction can get the producer. A closed one may be connected again. */
  readonly isGone?: true;
  /** The program, or its caller, is known to hold the producer as the error has left it. */
  readonly isInUse?: true;
  /** The program has neither stopped nor replaced the producer, even if that still works. */
  readonly isUnrecovered?: true;
  /** The failed call itself, in its handler or its loop, can go on with a broken producer. */
  readonly isKeptInCall?: true;
  /** A later call can get a broken producer. */
  readonly isKeptAfterCall?: true;
}

/*
 * One path shows `exits`, `replaced`, `closed`, `discarded`, `returned` or `kept` (endings.ts). If it seems
 * to keep the producer, `fateAcrossPaths` in fates.ts looks at the other paths. That can answer with any fate
 * except `discarded` and `returned`.
 */
const FATES = {
  /** The process ends, or begins no further transaction. */
  exits: { isHandled: true, isGone: true },
  /** Later transactions get another producer. */
  replaced: { isHandled: true, isGone: true },
  /** It was made for this call alone. */
  discarded: { isGone: true },
  /** It goes back to the unknown caller that has passed it in, and the error is thrown to that caller. */
  returned: { isInUse: true },
  /** Later calls still get it, but it is closed, and a supervisor or a caller may notice that. */
  closed: { isHandled: true },
  /** Code that the path does not execute, such as a listener, may exit or replace it. */
  unknown: {},
  /** It is kept, and its abort has succeeded, which with librdkafka shows that it still works. */
  usable: { isUnrecovered: true },
  /** Like `usable`, but the program recovers if the abort fails: `await tx.abort().catch(exit)`. */
  checked: {},
  /** It is kept, but the failure stops what would make the next call, as `server.close()` does. */
  stopped: { isUnrecovered: true, isKeptInCall: true },
  /** It is kept, unless a function of the project that cannot be seen ends the process. */
  'kept-unless-exit': { isUnrecovered: true, isKeptInCall: true, isKeptAfterCall: true },
  /** Nothing recovers it. */
  kept: { isInUse: true, isUnrecovered: true, isKeptInCall: true, isKeptAfterCall: true },
} as const satisfies Record<string, FateTraits>;

/** What becomes of the producer after an error. */
export type Fate = keyof typeof FATES;

function testFor(trait: keyof FateTraits): (fate: Fate) => boolean {
  return (fate) => trait in FATES[fate];
}

export const isHandled = testFor('isHandled');
export const isGone = testFor('isGone');
export const isInUse = testFor('isInUse');
export const isUnrecovered = testFor('isUnrecovered');
export const isKeptInCall = testFor('isKeptInCall');
export const isKeptAfterCall = testFor('isKeptAfterCall');

/** Whether the program itself has made sure that no later transaction gets the producer. */
export const isGivenUp = (fate: Fate): boolean => isHandled(fate) && isGone(fate);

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

import type { RunContext } from '../back-end.ts';
import type { OperationEvent, OperationStart, Fault } from '../trace.ts';
import { errorOf } from './error-of.ts';

/** How long an answer takes, in milliseconds of the virtual clock. */
const ANSWER = 1;

/** What a fake does with a call by itself: the client's own error, or nothing. */
type Refusal = () => Error | undefined;

/** What becomes of a call. */
interface Course {
  /** Before a broker is asked. */
  readonly refuse?: Refusal;
  /** When the answer has come, in place of the answer: the client's state has changed meanwhile. */
  readonly overtaken?: Refusal;
  /** Is a broker asked at all? A call that asks none cannot be failed by one. */
  readonly asks?: () => boolean;
  /** Called when a broker is asked, or none has to be. */
  readonly asked?: () => void;
}

/** Settles an operation in a callback's manner: with the error, or without. */
export function answered(
  { recorder, clock, asksAlways }: RunContext,
  start: OperationStart,
  { refuse, overtaken, asks, asked, done }: Course & { readonly done: (error: Error | undefined) => void },
): OperationEvent {
  const event = recorder.begin(start);
  // A call that never ends: the process is gone, or the run would go on for ever.
  if (recorder.isOver) return event;
  const fail = (error: Error, fault?: Fault) => {
    recorder.failed(event, error, fault);
    done(error);
  };
  const refusal = refuse?.();
  if (refusal) {
    recorder.failed(event, refusal);
    clock.after(0, () => {
      done(refusal);
    });
    return event;
  }
  const isAsking = asksAlways || (asks?.() ?? true);
  const fault = isAsking ? recorder.faultOf(event) : undefined;
  asked?.();
  clock.after(isAsking ? ANSWER : 0, () => {
    if (recorder.exit) return;
    const changed = overtaken?.();
    if (changed) {
      fail(changed);
    } else if (fault) {
      fail(errorOf(start.client, fault.variant), fault);
    } else {
      recorder.succeeded(event);
      done(undefined);
    }
  });
  return event;
}

/** Settles an operation in a promise's manner. `value` is what the call resolves to. */
export function promised<T>(
  context: RunContext,
  start: OperationStart,
  { value, ...course }: Course & { readonly value: (failed: boolean, event: OperationEvent) => T },
): Promise<T> {
  return new Promise((resolve, reject) => {
    const event = answered(context, start, {
      ...course,
      done: (error) => {
        const given = value(error !== undefined, event);
        if (error) reject(error);
        else resolve(given);
      },
    });
  });
}

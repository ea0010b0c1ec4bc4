/*
 * Rule: no-floating-transaction-call
 *
 * Reports a statement that calls a function with a whole transaction, and drops its promise. floating.ts
 * accepts a promise that is also stored, or whose error other code has seen. Neither tells this caller of the
 * failure: a queue stores the promise only to order its calls.
 *
 * Reported, in a route:
 *   transact(record);
 * Accepted:
 *   await transact(record).catch(() => process.exit(1));
 */
import { isWithin, type Site } from '../../domain/sites.ts';
import type { Pending, State } from '../../domain/state.ts';
import { isRejected } from '../../domain/values.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { isUnused } from '../../ir/uses.ts';
import { oncePer } from '../../../support/memoize.ts';
import { about, certainOrigins, type Check } from '../check.ts';
import { isCallThat } from '../queries/code-at.ts';
import { userSite } from '../queries/report-sites.ts';
import { MainTasks } from './main-tasks.ts';

const isBareCall = oncePer((site: Site, interpreter: Interpreter): boolean =>
  isCallThat(interpreter, userSite(site), (call, fn) => !call.isAwaited && isUnused(call, fn)),
);

/**
 * Whether a promise is that of a statement which has begun the transaction, such as `publish(record);` or
 * `records.forEach(publish);`.
 */
const isForgotten = (interpreter: Interpreter, { site, call }: Pending): boolean =>
  site !== call.site && call.begin?.chain.includes(site) === true && isBareCall(site, interpreter);

/**
 * Whether an `async` function passes something to a call without `void`, and goes on. `flush();` has no input
 * to lose, and `(request, response) => { handle(request, response); }` leaves the response to that call.
 */
const passesInputOn = (interpreter: Interpreter, site: Site): boolean =>
  isCallThat(
    interpreter,
    userSite(site),
    ({ args, isDiscarded }, { isAsync }) => isAsync && isDiscarded === true && args.length > 0,
  );

/** Whether a call rejects after one of its operations has failed, with that error or with another. */
const rejectsAfterFailure = ({ errors }: State, { promise, site }: Pending): boolean =>
  isRejected(promise) &&
  errors.some((error) => error.table && certainOrigins(error).some((origin) => isWithin(origin.site, site)));

/** Whether a framework takes the end of the entry point for the end of its work, as with a job. */
function isAwaitedByFramework({ entry }: Interpreter): boolean {
  const { repeats, isResultDiscarded } = behaviourOf(entry);
  return repeats !== undefined && !isResultDiscarded;
}

export const forgottenAwait: Check = ({ interpreter, report }) => {
  /** The dropped calls in a framework's handler whose transaction has succeeded, by their sites. */
  const inHandlers = new Map<Site, Pending>();
  /** The exits that follow a failed operation, and the calls that send a consumer's offsets. */
  const exitsAndOffsets = new Set<Site>();
  const mainTasks = new MainTasks(interpreter);

  function reportDropped({ site, call }: Pending): void {
    report({
      ...about({ ...call.table, site: call.site }),
      kind: 'floating',
      detail: mainTasks.detailOf(site),
      site,
      offender: call.site,
      related: call.site,
    });
  }

  function noteEnd(state: State): void {
    for (const pending of state.pending) {
      if (!isForgotten(interpreter, pending) || mainTasks.isStartedBy(pending.site)) continue;
      if (rejectsAfterFailure(state, pending)) {
        reportDropped(pending);
      } else if (state.errors.length === 0 && isAwaitedByFramework(interpreter)) {
        inHandlers.set(pending.site, pending);
      }
    }
  }

  return {
    operation({ operation, site }) {
      if (operation === 'sendOffsets') exitsAndOffsets.add(site);
    },
    exit({ kind, state, site }) {
      if (kind !== 'exit') noteEnd(state);
      else if (state.errors.some(({ table }) => table)) exitsAndOffsets.add(site);
    },
    repeated: mainTasks.noteIteration,
    endedIteration: noteEnd,
    // A function that handles its own failures never rejects. That is enough for a best-effort event. It is
    // not if the function exits, or commits offsets: the handler has confirmed its input by then.
    finish() {
      for (const [site, pending] of inHandlers) {
        const needsAwait = exitsAndOffsets.values().some((inner) => isWithin(inner, site));
        if (needsAwait && passesInputOn(interpreter, site)) reportDropped(pending);
      }
    },
  };
};

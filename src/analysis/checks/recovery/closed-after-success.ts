/*
 * Rule: no-defunct-producer-reuse
 *
 * Reports an entry point that runs repeatedly and closes its producer in a `finally`, if the call after a
 * success gets that producer. half-recovery.ts reports a close after a failure.
 *
 * Reported, in a route:
 *   try { await transact(record); } finally { await producer.disconnect(); }
 * Accepted:
 *   await transact(record).catch(() => process.exit(1));
 */
import { profileOf } from '../../../clients/index.ts';
import { encloses, entrySiteOf, type Site } from '../../domain/sites.ts';
import { STOPPING_METHODS } from '../../domain/stopping-methods.ts';
import { creationSiteOf } from '../../domain/values.ts';
import { stackOf, type Entry, type Invocation } from '../../engine/interpreter.ts';
import { instructionsOf } from '../../ir/uses.ts';
import { about, type Check, type CheckReport } from '../check.ts';
import { producerKeyOf } from '../queries/report-sites.ts';
import { silenceReasonAt } from '../silence-reason.ts';

/** Without a `finally`, the close may be the last step of a `/shutdown` route, which is called once. */
function isInFinally({ frame, site }: Invocation): boolean {
  const functions = stackOf(frame).map(({ closure }) => closure.fn);
  return instructionsOf(functions, 'catch').some(
    ({ isFinally, at }) => isFinally && site.chain.some((call) => encloses(at, call.at)),
  );
}

export const closedAfterSuccess: Check = ({ interpreter, report, fates }) => {
  /**
   * For each second call, a report if all its paths begin on the closed producer, and otherwise undefined.
   */
  const verdicts = new Map<Site, CheckReport | undefined>();
  /** For each entry point, a call such as `task.stop()`, after which there may be no next call. */
  const stops = new Map<Entry | undefined, Site>();
  const closingInFinally = new Set<Entry | undefined>();

  return {
    operation({ operation, invocation }) {
      // A listener of an event such as 'done' or 'exit' may run only once.
      const repeats =
        interpreter.entry?.kind !== 'listener' && interpreter.entry?.kind !== 'captured-listener';
      if (operation === 'close' && repeats && isInFinally(invocation)) {
        closingInFinally.add(interpreter.entry);
      }
    },
    calledUnknown(_callee, { code, site }) {
      if (STOPPING_METHODS.includes(code?.path.at(-1) ?? '')) stops.set(interpreter.entry, site);
    },
    nextCall(event) {
      const { operation, session, producer, site, client } = event;
      const call = entrySiteOf(site);
      // With node-rdkafka, each call may connect and initialise the closed producer again.
      if (operation === 'init' && profileOf(client).behaviour.canReconnect) verdicts.set(call, undefined);
      if (operation !== 'begin' || !fates.isAfterSuccess() || !closingInFinally.has(interpreter.entry)) {
        return;
      }

      // Unknown code that has made the producer, or has received it since, may have opened it again.
      const isClosed = session.isClosed && !session.isEscaped && creationSiteOf(producer) !== undefined;
      if (!isClosed) verdicts.set(call, undefined);
      if (verdicts.has(call)) return;

      const stop = stops.get(interpreter.entry);
      verdicts.set(call, {
        ...about(event),
        kind: 'defunct-reuse',
        detail: 'closed-after-success',
        producer: producerKeyOf(producer),
        unless: () => silenceReasonAt(stop, 'stops') ?? fates.connectionListenerOf(producer),
      });
    },
    finish() {
      for (const verdict of verdicts.values()) if (verdict) report(verdict);
    },
  };
};

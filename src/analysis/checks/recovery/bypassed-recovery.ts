/*
 * Rule: require-application-recoverable-path
 *
 * Reports a promise that is returned without `await`, so that its error bypasses a `catch` that recovers.
 * fates/bypassed-handlers.ts finds such handlers, and recovery-suspects.ts the paths that keep the producer.
 *
 * Reported:
 *   try { return transact(record); }
 *   catch (error) { producer = await connectProducer(); throw error; }
 * Accepted:
 *   try { return await transact(record); }
 *   catch (error) { producer = await connectProducer(); throw error; }
 */
import { reportError, type Check } from '../check.ts';
import { suspectsOf } from './recovery-suspects.ts';

export const bypassedRecovery: Check = (context) => ({
  finish() {
    const suspects = suspectsOf(context);
    for (const suspect of suspects.all) {
      const { origin, recovered } = suspect;
      // The `return` without `await` through which this operation's error skips a `catch` that recovers.
      const bypass = suspects.bypasses.byOperation.get(origin.site);
      // A suspect is not confirmed if other code may recover on its path.
      if (!bypass || !suspects.confirm(suspect, recovered)) continue;
      reportError(context, origin, {
        kind: 'swallowed',
        detail: 'unawaited',
        site: bypass.call,
        related: bypass.handler,
      });
    }
  },
});

/*
 * Rule: no-commit-after-failed-send
 *
 * A transaction is committed although one of its sends, or its offsets, failed.
 *
 * It also has one report of require-application-recoverable-path: a handler aborts after an
 * application-recoverable error, only logs it, and falls through to the commit. That commit is refused and
 * its path ends, so swallowed.ts, which judges where a path returns, never sees the error.
 *
 * Reported:
 *   await tx.send(record).catch(console.error);
 *   await tx.commit();
 * Accepted:
 *   await tx.send(record).catch(() => process.exit(1));
 *   await tx.commit();
 */
import { Reason } from '../../domain/doubts.js';
import { has, Status, type Fault } from '../../domain/errors.js';
import type { Site } from '../../domain/sites.js';
import { maskOf } from '../../domain/variants.js';
import { relationOf } from '../../kafka/transitions.js';
import { certainFaults, reportFault, type Check } from '../check.js';
import { PossibleResends } from '../queries/possible-resends.js';

export const commitAfterFailedSend: Check = (context) => {
  /**
   * Whether an undecided test may let through only errors after which a commit is correct: a full local
   * queue, or an error that the application threw itself.
   */
  const mayBeRight = ({ doubt, call, handler }: Fault): boolean =>
    doubt !== undefined &&
    ((call !== undefined && call.table.beforeSend !== 0n) ||
      (handler !== undefined && context.interpreter.ownErrorHandlers.has(handler)));
  const resends = new PossibleResends();
  const suspects: { readonly fault: Fault; readonly commit: Site }[] = [];
  return {
    retained(state, value, _target, site) {
      resends.noteStored(state, value, site);
    },
    operation(event) {
      const { state, site, operation } = event;
      if (operation === 'send') resends.noteSend(event);
      if (operation !== 'commit') return;
      for (const error of state.errors) {
        const { table } = error;
        if (
          (table?.operation !== 'send' && table?.operation !== 'sendOffsets') ||
          has(error, Status.Queued) ||
          relationOf(error, event) !== 'continuation'
        ) {
          continue;
        }
        const sent = table.raised & ~table.beforeSend;
        if (!error.abort) {
          for (const fault of certainFaults(error, sent, Reason.ErrorTest)) {
            suspects.push({ fault, commit: site });
          }
        }
        // The handler has aborted, so the commit commits nothing. It fails with a new error, which hides the
        // original one.
        else if (!has(error, Status.Surfaced)) {
          for (const fault of certainFaults(error, table.raised & maskOf(table, 'application-recoverable'))) {
            reportFault(context, fault, {
              kind: 'swallowed',
              detail: 'untested',
              site: fault.handler ?? site,
              unless: () => context.fates.signalOf(fault),
            });
          }
        }
      }
    },
    finish() {
      for (const { fault, commit } of suspects) {
        if (mayBeRight(fault)) continue;
        const ofSend = resends.has(fault.site) ? 'maybe-resent' : 'send';
        reportFault(context, fault, {
          kind: 'commit-after-failed-send',
          detail: fault.call?.table.operation === 'send' ? ofSend : 'offsets',
          site: fault.handler ?? commit,
          offender: commit,
          related: commit,
        });
      }
    },
  };
};

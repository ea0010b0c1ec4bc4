/*
 * Rule: require-transaction-end
 *
 * Reports a loop that skips the receipt for a failed record, and then saves the position of a later one. The
 * failed record is never read again. A cursor that may be for other work gets only the warning.
 *
 * Reported:
 *   for (const row of await store.rows()) {
 *     try { await transact(row); await store.saveCursor(row.id); }
 *     catch { producer = await connectProducer(); }
 *   }
 * Accepted:
 *   for (const row of await store.rows()) {
 *     try { await transact(row); await store.saveCursor(row.id); }
 *     catch { producer = await connectProducer(); break; }
 *   }
 */
import { has, Status, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import { newMark } from '../../domain/state.ts';
import { partsOf } from '../../domain/values.ts';
import { unknownVariants } from '../../kafka/errors/effects.ts';
import { hasLeftRecordsBehind } from '../../kafka/records/record-changes.ts';
import { certainOrigins, reportError, type Check } from '../check.ts';
import type { Receipt } from '../records/receipts.ts';
import { silenceReasonAt, type SilenceReason } from '../silence-reason.ts';

/** The path has left the records of a failed transaction behind, in a loop that has a cursor. */
const HAS_SKIPPED = newMark();

interface Suspect {
  readonly error: ErrorRecord;
  readonly origin: ErrorOrigin;
  readonly receipt: Receipt;
}

export const passedCursor: Check = (context) => {
  const { interpreter, records } = context;
  const { comparison } = records;
  const suspects: Suspect[] = [];
  /** The calls that follow a skipped record. After `hasFailed = true`, the cursor's may not be among them. */
  const laterCalls = new Set<Site | undefined>();

  return {
    abandoned(state, error, errors) {
      const { loop } = error;
      // Other checks report a producer that is kept without an abort.
      const isDiscarded = error.abort !== undefined || has(error, Status.ClosedOrReplaced);
      if (!loop || !error.table || !isDiscarded || errors.length > 1) return;

      // A handler may skip a record on purpose after an error that it names, such as MESSAGE_TOO_LARGE.
      for (const origin of certainOrigins(error, unknownVariants(error.table))) {
        // A loop over feeds sends what it has loaded with each, and keeps a cursor for each.
        const sent = origin.payloads.flatMap(partsOf);
        const receipt = comparison
          .allReceiptsOf(origin)
          .find(({ cursorOf, site }) => cursorOf && sent.includes(cursorOf) && isWithin(site, loop));
        if (!receipt || !hasLeftRecordsBehind(interpreter, error, origin)) continue;
        state.marks |= HAS_SKIPPED;
        suspects.push({ error, origin, receipt });
      }
    },
    calledUnknown(_callee, { state, site }) {
      if (state.marks & HAS_SKIPPED) laterCalls.add(site);
    },
    finish() {
      for (const { error, origin, receipt } of suspects) {
        if (!origin.handler || !laterCalls.has(receipt.site)) continue;
        // receipt-after-failure.ts reports a loop that saves the position of the failed record itself.
        if (comparison.repeatedReceiptsOf(origin, comparison.allReceiptsOf(origin)).length > 0) continue;
        const store = comparison.ownEffectsOf(origin).find(({ getsRecords }) => getsRecords);
        const unless = (): SilenceReason | boolean =>
          silenceReasonAt(store?.site, 'dead-letter') ?? records.silenceReasonOf(error, origin);

        if (comparison.receiptsOf(origin).includes(receipt)) {
          reportError(context, origin, {
            kind: 'receipt',
            detail: 'passed',
            site: origin.handler,
            related: receipt.site,
            receipt,
            unless,
          });
        } else if (!unless()) {
          // The cursor may be for other work on the row:
          //   await archive(row); await publish(row); await saveCursor(row.id);
          reportError(context, origin, { kind: 'ignored-failure', site: origin.handler });
        }
      }
    },
  };
};

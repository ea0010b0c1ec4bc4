/*
 * Rule: no-replay-after-commit
 *
 * The records of a commit that succeeded, or may have, are sent again in a new transaction.
 *
 * Reported:
 *   try { await tx.send(record); await tx.commit(); }
 *   catch {
 *     producer = await connectProducer();
 *     await transact(record);
 *   }
 * Accepted:
 *   try { await tx.send(record); } catch { producer = await connectProducer(); return transact(record); }
 *   await tx.commit();
 */
import { profileOf } from '../../../clients/index.js';
import { has, Status } from '../../domain/errors.js';
import { inDoubtVariants } from '../../kafka/effects.js';
import { isPeriodic } from '../../kafka/periodic-sends.js';
import { isSamePayload } from '../../kafka/records.js';
import { isOnProducer, relationOf } from '../../kafka/transitions.js';
import { certainFaults, reportFault, type Check } from '../check.js';
import { excuseAt } from '../excuse.js';
import { repetitionOf } from '../queries/places.js';

export const replay: Check = (context) => ({
  operation(event) {
    const { state, site, payload, client, producer } = event;
    for (const error of state.errors) {
      const { table } = error;
      if (relationOf(error, event) !== 'same-work' || (table && table.operation !== 'commit')) continue;
      const isStuck =
        table &&
        profileOf(client).behaviour.stuckAfterFailedEnd &&
        isOnProducer(error, producer) &&
        !has(error, Status.ClosedOrReplaced);
      for (const fault of isStuck ? [] : certainFaults(error, table ? inDoubtVariants(table) : -1n)) {
        if (!isSamePayload(payload, error, fault)) continue;
        const parts = {
          kind: 'replay',
          site: repetitionOf(context.m, error, fault, site),
          offender: site,
          unless: () => excuseAt(isPeriodic(error, event) && (error.loop ?? site), 'heartbeat'),
        } as const;
        if (table) {
          reportFault(context, fault, { ...parts, detail: 'doubt', related: fault.site });
        } else {
          context.report({
            ...parts,
            detail: 'done',
            client,
            operation: 'send',
            call: site,
            related: fault.commit,
            earlier: fault,
          });
        }
      }
    }
  },
});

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
import { profileOf, type ClientId } from '../../../clients/index.ts';
import { DoubtReason } from '../../domain/doubts.ts';
import { has, Status, type ErrorRecord } from '../../domain/errors.ts';
import { inDoubtVariants } from '../../kafka/errors/effects.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { isOnProducer } from '../../kafka/errors/error-relations.ts';
import { ALL_VARIANTS, certainOrigins, reportError, type Check, type CheckContext } from '../check.ts';
import { repetitionOf } from '../queries/report-sites.ts';
import { Repetitions } from './repetitions.ts';

/** Makes `certainOrigins` ignore every doubt, because `Repetitions` decides which ones matter. */
const ALL_DOUBTS = Object.values(DoubtReason).reduce<number>((all, reason) => all | reason, 0);

/** Whether the producer refuses to begin while its commit is in doubt. A wrapper may have replaced it. */
function refusesBegin(client: ClientId, error: ErrorRecord): boolean {
  const { ongoingAfterFailedCommit, mayRecoverBeforeThrowing } = profileOf(client).behaviour;
  return ongoingAfterFailedCommit && !mayRecoverBeforeThrowing && !has(error, Status.Cancelled);
}

/** Reports a send that repeats the records of a commit that has failed, but may have taken effect. */
function checkAfterFailedCommit(
  context: CheckContext,
  repetitions: Repetitions,
  event: OperationEvent,
  error: ErrorRecord,
): void {
  if (error.table?.operation !== 'commit' || has(error, Status.NotCommitted)) return;
  const { site, client, producer } = event;
  const isSameProducer = isOnProducer(error, producer) && !has(error, Status.ClosedOrReplaced);
  // That producer accepts no further transaction, so it cannot write the records again.
  if (profileOf(client).behaviour.stuckAfterFailedEnd && isSameProducer) return;

  const isRefused = isSameProducer && !event.runner && refusesBegin(client, error);
  for (const origin of certainOrigins(error, inDoubtVariants(error.table), ALL_DOUBTS)) {
    const repetition = repetitions.find(event, error, origin);
    if (!repetition) continue;
    reportError(context, origin, {
      kind: 'replay',
      detail: isRefused ? 'refused' : 'doubt',
      site: repetitionOf(context.interpreter, repetition.error, origin, site),
      offender: site,
      related: origin.site,
      unless: repetition.silenceReason,
    });
  }
}

/** Reports a send that repeats committed records, after an error that the application has thrown. */
function checkAfterApplicationError(
  context: CheckContext,
  repetitions: Repetitions,
  event: OperationEvent,
  error: ErrorRecord,
): void {
  const { site, client } = event;
  for (const origin of certainOrigins(error, ALL_VARIANTS, ALL_DOUBTS)) {
    const repetition = repetitions.find(event, error, origin);
    if (!repetition) continue;
    context.report({
      kind: 'replay',
      detail: has(error, Status.Raced) ? 'race' : 'done',
      site: repetitionOf(context.interpreter, repetition.error, origin, site),
      client,
      operation: 'send',
      call: site,
      offender: site,
      related: origin.commit,
      earlier: origin,
      unless: repetition.silenceReason,
    });
  }
}

export const replay: Check = (context) => {
  const repetitions = new Repetitions(context.interpreter);
  return {
    ...repetitions.observer,
    operation(event) {
      repetitions.noteOperation(event);
      if (!event.payload) return; // only a send has records
      for (const error of event.state.errors) {
        if (error.table) checkAfterFailedCommit(context, repetitions, event, error);
        else checkAfterApplicationError(context, repetitions, event, error);
      }
    },
  };
};

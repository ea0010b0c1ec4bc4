/*
 * Rule: no-operation-outside-transaction
 *
 * Reports two calls that bypass an open transaction: a send that is not part of it, and an offset commit
 * through the consumer.
 *
 * Reported:
 *   await producer.send(record);
 *   await tx.commit();
 * Accepted:
 *   await tx.send(record);
 *   await tx.commit();
 */
import { profileOf } from '../../../clients/index.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { fieldNameOf, ownersOf, type Value } from '../../domain/values.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { isCallResult } from '../../engine/promises.ts';
import { isConsumer, isPolledBatch, polledConsumerCount } from '../../kafka/consumers/polled-consumers.ts';
import type { ClientCall } from '../../kafka/events.ts';
import { about, type Check, type CheckReport } from '../check.ts';
import type { DetailOf } from '../finding-kind.ts';
import { isBefore, Transactions } from '../queries/report-sites.ts';

/** How a call bypasses a transaction, if it does. */
function bypassOf({ method }: ClientCall): DetailOf<'outside'> | undefined {
  if (method.membership === 'rejects') return 'rejects';
  if (method.membership === 'outside' || method.role === 'outside-send') return 'outside';
  return method.role === 'consumer-commit' ? 'consumer' : undefined;
}

/** Whether unknown code has decided a branch since a begin, as in `if (!config.isTransactional())`. */
function followsUnknownTest(interpreter: Interpreter, { facts }: State, begin: Site): boolean {
  // `records.isEmpty()` is a method of the client.
  const isOfRecords = (test: Value): boolean =>
    ownersOf(test).some((owner) => isPolledBatch(interpreter, owner));
  return facts.some(({ term, site }) => isBefore(begin, site) && isCallResult(term) && !isOfRecords(term));
}

export const outside: Check = ({ interpreter, report }) => {
  const transactions = new Transactions();
  const found = new Map<Site, CheckReport & { readonly related: Site }>();
  return {
    operation({ call }) {
      transactions.note(call);
    },
    called(event) {
      const { client, producer, invocation } = event;
      const { state, site } = invocation;
      const detail = bypassOf(event);
      // Only paths without an error are judged, so a send in an error handler is not reported.
      if (!detail || state.errors.length > 0) return;

      const isSend = detail !== 'consumer';
      for (const { phase, isClosed, begin, producer: owner } of state.sessions) {
        if (phase !== 'open' || isClosed || !begin) continue;
        // A send bypasses only the transaction of its own producer.
        if (isSend && owner !== producer) continue;
        const call = about({ client, operation: isSend ? 'send' : 'sendOffsets', site });
        found.set(site, { ...call, kind: 'outside', detail, offender: site, related: begin });
      }
    },
    calledUnknown(callee, { state, site, receiver }) {
      // A database's connection may have a `commitAsync()` too, so the receiver must have been polled.
      if (state.errors.length > 0 || !isConsumer(interpreter, receiver)) return;
      // A second consumer, as of a control topic, may have nothing to do with the transaction.
      if (polledConsumerCount(interpreter) > 1) return;
      for (const { client, phase, isClosed, isEscaped, begin } of state.sessions) {
        if (phase !== 'open' || isClosed || isEscaped || !begin) continue;
        if (followsUnknownTest(interpreter, state, begin)) continue;
        if (!profileOf(client).consumer?.commitMethods?.includes(fieldNameOf(callee) ?? '')) continue;
        const call = about({ client, operation: 'sendOffsets', site });
        found.set(site, { ...call, kind: 'outside', detail: 'consumer', offender: site, related: begin });
      }
    },
    finish() {
      for (const [site, finding] of found) {
        if (finding.detail === 'consumer') report(finding);
        else report({ ...finding, site: transactions.callTo(site, finding.related) });
      }
    },
  };
};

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
import type { Site } from '../../domain/sites.js';
import { about, type Check, type CheckReport } from '../check.js';
import { Transactions } from '../queries/places.js';

export const outside: Check = ({ report }) => {
  const transactions = new Transactions();
  const found = new Map<Site, CheckReport & { readonly related: Site }>();
  return {
    operation({ call }) {
      transactions.note(call);
    },
    called({ method, client, producer, invocation: { state, site } }) {
      const isSend =
        method.membership === 'outside' || method.membership === 'rejects' || method.role === 'outside-send';
      if ((!isSend && method.role !== 'consumer-commit') || state.errors.length > 0) return;
      for (const { phase, isClosed, begin, producer: owner } of state.sessions) {
        if (phase !== 'open' || isClosed || !begin || (isSend && owner !== producer)) continue;
        const detail = isSend ? (method.membership === 'rejects' ? 'rejects' : 'outside') : 'consumer';
        const call = about({ client, operation: isSend ? 'send' : 'sendOffsets', site });
        found.set(site, { ...call, kind: 'outside', detail, offender: site, related: begin });
      }
    },
    finish() {
      for (const [site, one] of found) {
        report(one.detail === 'consumer' ? one : { ...one, site: transactions.callTo(site, one.related) });
      }
    },
  };
};

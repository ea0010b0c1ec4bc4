/*
 * Rule: valid-operation-order
 *
 * Reports an HTTP route that uses a module-level producer which nothing connects. invalid-order.ts covers a
 * use on the same path that created the producer.
 *
 * Reported, as a module:
 *   const producer = kafka.producer(settings);
 *   app.post('/orders', (request) => transact(request.body));
 * Accepted:
 *   const producer = kafka.producer(settings);
 *   await producer.connect();
 *   app.post('/orders', (request) => transact(request.body));
 */
import { profileOf } from '../../../clients/index.js';
import type { Value } from '../../domain/values.js';
import { about, type Check, type Report } from '../check.js';
import { useOfClientMember } from '../queries/client-members.js';
import { isExportedOrReturned } from '../queries/exits.js';

export const neverConnected: Check = ({ m, report }) => {
  /**
   * The producers that the top level makes and unknown code never gets, each with its first use that needs a
   * connection.
   */
  const producers = new Map<Value, Report | undefined>();
  return {
    created({ created, site, path }) {
      const isOwn = site.chain.length === 1 && site.caller?.at === m.project.linted.main.at;
      if (isOwn && path.length === 0) producers.set(created, undefined);
    },
    called({ name, producer }) {
      if (name === 'connect') producers.delete(producer);
    },
    escaped(_state, values) {
      for (const producer of producers.keys()) if (values.has(producer)) producers.delete(producer);
    },
    operation(event) {
      const { producer, operation, client, session } = event;
      const site = session.begin ?? event.site;
      // Only routes count, because they show that this is a whole program. An exported function may rely on
      // code that is not seen to connect.
      const isFirstUse = m.entry?.kind === 'request' && producers.has(producer) && !producers.get(producer);
      if (isFirstUse && !session.setup && operation === profileOf(client).behaviour.needsConnect) {
        producers.set(producer, { ...about(event), kind: 'invalid-order', detail: 'not-connected', site });
      }
    },
    finish() {
      for (const [producer, found] of producers) {
        if (found && !isExportedOrReturned(m, producer) && !useOfClientMember(m, ['connect'])) {
          report(found);
        }
      }
    },
  };
};

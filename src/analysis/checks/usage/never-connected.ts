/*
 * Rule: valid-operation-order
 *
 * Reports a producer that nothing connects: one at module level that an HTTP route uses, or one in a private
 * field. invalid-order.ts covers a use on the same path that created the producer.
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
import type { Interpreter } from '../../engine/interpreter.js';
import { keyOf, nodesOf, type Node } from '../../project/references.js';
import { about, type Check, type CheckReport } from '../check.js';
import { useOfClientMember } from '../queries/client-members.js';
import { isExportedOrReturned } from '../queries/exits.js';

/** Whether a producer is only in private fields, which are only read to call its methods. */
function isPrivate({ shared, project: { linted } }: Interpreter, producer: Value): boolean {
  const names = [...shared.values()].flatMap(({ fields, items }) =>
    [...fields, ...items.entries()].flatMap(([name, value]) => (value === producer ? String(name) : [])),
  );
  const isReceiver = (node: Node): boolean =>
    node.users.every(({ code, sources }) => code.op === 'call' && sources.get(code.receiver) === node);
  return (
    names.length > 0 &&
    names.every((name) => linted.privateFields.has(name)) &&
    linted.functions
      .flatMap((fn) => nodesOf(fn, linted))
      .filter(({ code }) => code.op === 'load' && names.includes(keyOf(code.key) ?? ''))
      .every(isReceiver)
  );
}

export const neverConnected: Check = ({ interpreter, report }) => {
  /**
   * The producers that this file makes and unknown code never gets, each with its first use that needs a
   * connection.
   */
  const producers = new Map<Value, CheckReport | undefined>();
  const inRoutes = new Set<Value>();
  const atTopLevel = new Set<Value>();
  return {
    created({ created, site, path }) {
      const { file, main } = interpreter.project.linted;
      if (site.at.file === file && path.length === 0) producers.set(created, undefined);
      if (site.chain.length === 1 && site.caller?.at === main.at) atTopLevel.add(created);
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
      // A route shows that this is a whole program. An exported function may rely on unseen code to connect.
      if (interpreter.entry?.kind === 'request' && atTopLevel.has(producer)) inRoutes.add(producer);
      const isFirstUse = producers.has(producer) && !producers.get(producer);
      if (isFirstUse && !session.setup && operation === profileOf(client).behaviour.needsConnect) {
        producers.set(producer, { ...about(event), kind: 'invalid-order', detail: 'not-connected', site });
      }
    },
    finish() {
      for (const [producer, found] of producers) {
        if (!found) continue;
        const isOwn = inRoutes.has(producer)
          ? !isExportedOrReturned(interpreter, producer)
          : isPrivate(interpreter, producer);
        if (isOwn && !useOfClientMember(interpreter, ['connect'])) report(found);
      }
    },
  };
};

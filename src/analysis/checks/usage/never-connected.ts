/*
 * Rule: valid-operation-order
 *
 * Reports a producer that nothing connects: one at module level that an HTTP route uses, one in a private
 * field, or one that is created on first use. invalid-order.ts covers a producer that every path creates.
 *
 * Reported, as a module:
 *   const producer = kafka.producer(settings);
 *   app.post('/orders', (request) => transact(request.body));
 * Accepted:
 *   const producer = kafka.producer(settings);
 *   await producer.connect();
 *   app.post('/orders', (request) => transact(request.body));
 */
import { looksLikeOtherClient } from '../../name-guesses/clients.ts';
import { profileOf } from '../../../clients/index.ts';
import { encloses, entrySiteOf } from '../../domain/sites.ts';
import type { Value } from '../../domain/values.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { calleeNameOf, instructionsOf } from '../../ir/uses.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { constantKeyOf, nodesOf, type Node } from '../../project/references.ts';
import { namesBegin } from '../../selection/relevance.ts';
import { about, type Check, type CheckReport } from '../check.ts';
import { useOfClientMember } from '../queries/client-members.ts';
import { exportedBy, isExportedOrReturned } from '../queries/exits.ts';

/** The fields that hold a producer, if all are private and are only read to call its methods. */
function privateFieldsOf({ shared, project: { linted } }: Interpreter, producer: Value): string[] {
  const names: string[] = [];
  for (const { fields, items } of shared.values()) {
    for (const [name, value] of [...fields, ...items.entries()]) {
      if (value === producer) names.push(String(name));
    }
  }
  const isReceiver = (node: Node): boolean =>
    node.users.every(({ code, sources }) => code.op === 'call' && sources.get(code.receiver) === node);
  if (names.length === 0 || !names.every((name) => linted.privateFields.has(name))) return [];

  const reads = linted.functions
    .flatMap((fn) => nodesOf(fn, linted))
    .filter(({ code }) => code.op === 'load' && names.includes(constantKeyOf(code.key) ?? ''));
  return reads.every(isReceiver) ? names : [];
}

/**
 * Whether the producer of a send is created by functions, such as `getProducer()`, that only this file can
 * call. Outside code then cannot get the producer to connect it.
 */
function isCreatedPrivately({ interpreter, producer, site }: OperationEvent): boolean {
  const { functions, variables } = interpreter.project.linted;
  const exported = [...exportedBy(interpreter)]
    .filter((value) => value.kind === 'closure')
    .map(({ fn }) => fn);
  const callsToCreation = producer.kind === 'term' ? (producer.site?.chain ?? []) : [];
  return callsToCreation.every(({ at, caller }) => {
    // Skip the entry point, and any function that also leads to the send: neither is such a getter.
    if (!caller?.caller || site.chain.includes(caller)) return true;
    const fn = functions.findLast((candidate) => encloses(candidate.at, at));
    if (!fn) return false;

    // Any other caller may have it connected, as in `connectWithRetry(getProducer())`.
    const users = functions.filter((user) =>
      instructionsOf([user], 'call').some((call) => calleeNameOf(call) === fn.name),
    );
    if (!users.every((user) => namesBegin(user) || encloses(user.at, caller.at))) return false;
    return fn.isPrivate || (variables.has(fn.name ?? '') && !exported.includes(fn));
  });
}

/** Whether the receiver of a `connect()` is something else than the producer that these fields hold. */
function isOtherReceiver({ code }: Node, fields: readonly string[]): boolean {
  const field = code.op === 'load' ? constantKeyOf(code.key) : undefined;
  if (field !== undefined && fields.length > 0) return !fields.includes(field);
  return looksLikeOtherClient(field ?? (code.op === 'read' ? code.variable.name : ''));
}

export const neverConnected: Check = ({ interpreter, report }) => {
  /**
   * The producers that this file makes and unknown code never gets, each with its first use that needs a
   * connection.
   */
  const producers = new Map<Value, CheckReport | undefined>();
  const inRoutes = new Set<Value>();
  /** The uses on a path that has created the producer, as after `this.producer ??= create()`. */
  const firstSends = new Map<Value, OperationEvent>();
  /** The producers that a statement at the top level creates itself. */
  const atTopLevel = new Set<Value>();
  /** The producers that are created while the module loads, directly or through a function. */
  const atLoad = new Set<Value>();
  return {
    created({ created, site, path }) {
      const { file, main } = interpreter.project.linted;
      // With a `path`, the object only owns a producer, as NestJS's `ClientKafka` does.
      if (site.at.file === file && path.length === 0) producers.set(created, undefined);
      if (site.chain.length === 1 && site.caller?.at === main.at) atTopLevel.add(created);
      if (entrySiteOf(site).at === main.at) atLoad.add(created);
    },
    called({ name, producer }) {
      if (name === 'connect') producers.delete(producer);
    },
    escaped(_state, values) {
      for (const producer of producers.keys()) if (values.has(producer)) producers.delete(producer);
    },
    operation(event) {
      const { producer, operation, client, session } = event;
      // A route shows that this is a whole program. An exported function may rely on unseen code to connect.
      if (interpreter.entry?.kind === 'request' && atTopLevel.has(producer)) inRoutes.add(producer);
      const isFirstUse = producers.has(producer) && !producers.get(producer);
      if (!isFirstUse || operation !== profileOf(client).behaviour.needsConnect) return;
      if (session.setup === 'new') firstSends.set(producer, event);
      // Report at the begin, unless this path has created the producer: invalid-order.ts may then report this
      // call, and both must choose the same place.
      const site = session.setup ? undefined : session.begin;
      const call = about(site ? { client, operation: 'begin', site } : event);
      producers.set(producer, { ...call, kind: 'invalid-order', detail: 'not-connected' });
    },
    finish() {
      // A file that leaves its first producer for unseen code to connect may be only a part of the program.
      if (!atLoad.isDisjointFrom(producers)) firstSends.clear();
      for (const [producer, found] of producers) {
        if (!found) continue;
        const fields = privateFieldsOf(interpreter, producer);
        const send = firstSends.get(producer);
        const isSetUpHere = inRoutes.has(producer) || (send !== undefined && isCreatedPrivately(send));
        // Report only a producer that no other file can reach to connect it.
        const isPrivate = isSetUpHere ? !isExportedOrReturned(interpreter, producer) : fields.length > 0;
        if (!isPrivate) continue;

        // Code that was not executed may still connect it.
        const isOther = (receiver: Node): boolean => isOtherReceiver(receiver, fields);
        if (!useOfClientMember(interpreter, ['connect'], undefined, isOther)) report(found);
      }
    },
  };
};

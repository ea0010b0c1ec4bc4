/*
 * Rule: valid-operation-order
 *
 * A transactional librdkafka producer sends records or offsets, although no transaction can be open: no code
 * begins one, or only another branch of the same consumer callback does. Silent unless the producer is
 * private to its file.
 *
 * Reported, with Confluent's client:
 *   await producer.send(record);
 * Accepted:
 *   await producer.transaction();
 *   await producer.send(record);
 *   await producer.commit();
 */
import { profileOf } from '../../../clients/index.ts';
import type { Site } from '../../domain/sites.ts';
import type { Value } from '../../domain/values.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import type { Entry } from '../../engine/interpreter.ts';
import { idsOf } from '../../kafka/creations.ts';
import { namesBegin } from '../../selection/relevance.ts';
import { about, type Check } from '../check.ts';
import { isExportedOrReturned } from '../queries/exits.ts';

/**
 * Whether a value is certainly set, because it is a literal, a template or a concatenation. A variable such
 * as `process.env.ID` may be undefined.
 */
const isCertainlySet = (value: Value): boolean =>
  value.kind === 'constant' || (value.kind === 'term' && (value.op === 'template' || value.op === '+'));

export const neverBegins: Check = ({ interpreter, report }) => {
  const { linted } = interpreter.project;
  /**
   * The transactional producers that have not escaped to unknown code, and that no entry point leaves in a
   * transaction.
   */
  const notBegun = new Set<Value>();
  const beginningEntries = new Set<Entry | undefined>();
  /** The entry points that send without a transaction. Their offsets are part of the same mistake. */
  const sendingEntries = new Set<Entry | undefined>();
  const sendsInTransaction = new Set<Site>();

  function mayBeginElsewhere(entry: Entry | undefined): boolean {
    // A begin in another branch of the same consumer callback does not count.
    if (behaviourOf(entry).consumes && beginningEntries.has(entry)) return beginningEntries.size > 1;
    return beginningEntries.size > 0 || namesBegin(linted.main);
  }

  /** Whether a public field of an instance, or a variable of another file, holds a producer. */
  const isHeldForOthers = (producer: Value): boolean =>
    [...interpreter.shared].some(([address, { fields, items, prototype }]) => {
      // An object with a prototype is an instance of a class. A variable keeps its value in `items`.
      if (prototype) {
        return [...fields].some(([name, value]) => value === producer && !linted.privateFields.has(name));
      }
      return items.includes(producer) && 'site' in address && address.site?.at.file !== linted.file;
    });

  return {
    created(creation) {
      const { client, site, created } = creation;
      if (profileOf(client).behaviour.operationsOn !== 'producer' || site.at.file !== linted.file) return;
      if (idsOf(interpreter, creation).some((id) => typeof id === 'object' && isCertainlySet(id.value))) {
        notBegun.add(created);
      }
    },
    operation(event) {
      const { operation, producer, session, site } = event;
      const { entry } = interpreter;
      if (operation === 'begin') beginningEntries.add(entry);
      if (session.phase !== 'unknown') {
        sendsInTransaction.add(site);
        return;
      }
      const unless = (): boolean =>
        !notBegun.has(producer) ||
        sendsInTransaction.has(site) ||
        mayBeginElsewhere(entry) ||
        isExportedOrReturned(interpreter, producer) ||
        isHeldForOthers(producer);
      if (operation === 'send') sendingEntries.add(entry);
      const isRefused = operation === 'send' || (operation === 'sendOffsets' && !sendingEntries.has(entry));
      if (isRefused && notBegun.has(producer)) {
        report({ ...about(event), kind: 'invalid-order', detail: 'no-transaction', unless });
      }
    },
    exit({ state: { sessions, errors } }) {
      for (const { phase, producer } of sessions) {
        if (phase === 'open' && errors.length === 0) notBegun.delete(producer);
      }
    },
    escaped(_state, values) {
      for (const producer of notBegun) if (values.has(producer)) notBegun.delete(producer);
    },
    retained(_state, value, target) {
      // Other code can reach a producer that is stored in an unknown object, or in one of another file.
      if (target.kind !== 'object' || target.site.at.file !== linted.file) notBegun.delete(value);
    },
  };
};

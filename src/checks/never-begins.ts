/* A transactional librdkafka producer sends, although no code begins a transaction on it. Silent unless the producer is private to its file. */
import { profileOf } from '../clients/index.js';
import type { Value } from '../domain/values.js';
import { idsOf } from '../kafka/creations.js';
import type { Check, Report } from './check.js';
import { exportedBy } from './exits.js';

/** Whether a setting is certainly there, as opposed to a variable that may be unset. */
const isText = (value: Value): boolean =>
  value.kind === 'constant' || (value.kind === 'term' && (value.op === 'template' || value.op === '+'));

export const neverBegins: Check = ({ m, report }) => {
  const { linted } = m.project;
  /** The sends on each producer that may be affected. */
  const sends = new Map<Value, Report[]>();
  const isInPublicField = (producer: Value): boolean =>
    [...m.shared.values()].some(
      ({ fields, prototype }) =>
        prototype &&
        [...fields].some(([name, value]) => value === producer && !linted.privateFields.has(name)),
    );
  return {
    created(creation) {
      const { client, site, created } = creation;
      if (profileOf(client).behaviour.operationsOn !== 'producer' || site.at.file !== linted.file) return;
      if (idsOf(m, creation).some((id) => typeof id === 'object' && isText(id.value))) sends.set(created, []);
    },
    operation({ operation, producer, site, client }) {
      if (operation === 'begin') sends.delete(producer);
      if (operation === 'send')
        sends
          .get(producer)
          ?.push({ kind: 'invalid-order', detail: 'no-transaction', site, client, operation, call: site });
    },
    escaped(_state, values) {
      for (const producer of sends.keys()) if (values.has(producer)) sends.delete(producer);
    },
    retained(_state, value, target) {
      if (target.kind === 'term') sends.delete(value);
    },
    finish() {
      if (sends.size === 0 || m.project.mayTransact(linted.main)) return;
      const exported = exportedBy(m);
      for (const [producer, reports] of sends)
        if (!exported.has(producer) && !m.returned.has(producer) && !isInPublicField(producer))
          reports.forEach(report);
    },
  };
};

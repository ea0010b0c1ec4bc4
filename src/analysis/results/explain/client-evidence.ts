/* Says how the analysis has decided which client a transaction belongs to. */
import { userSite } from '../../checks/queries/report-sites.js';
import type { OperationCall } from '../../domain/errors.js';
import { ownersOf } from '../../domain/values.js';
import type { Assumptions } from '../../kafka/recognition/inference.js';
import { isInRunner } from '../../kafka/runner.js';
import { wrapperShape } from '../../kafka/wrappers.js';
import type { Settings } from '../../../settings.js';
import type { ClientEvidence } from '../../explanation.js';
import type { Recording } from './stops.js';

export function clientEvidenceOf(
  { site, producer, table: { client } }: OperationCall,
  { creations }: Recording,
  assumptions: Assumptions,
  { modules }: Settings,
): ClientEvidence {
  if (isInRunner(site)) return { kind: 'runner' };
  if (assumptions.has(site.at)) return { kind: 'inferred' };
  const owners = ownersOf(producer).filter((owner) => owner.kind === 'term');
  const wrapper = modules.find((module) => owners.some(({ shape }) => shape === wrapperShape(module)));
  if (wrapper) return { kind: 'setting', key: wrapper.key };
  // The producer's creation, or else that of an object that it comes from. A `resource` is a client's object.
  const made = creations.get(producer) ?? owners.find(({ op, site }) => op === 'resource' && site)?.site;
  if (made) return { kind: 'created', at: userSite(made).at };
  return { kind: modules.some((module) => module.client === client) ? 'declared-or-setting' : 'declared' };
}

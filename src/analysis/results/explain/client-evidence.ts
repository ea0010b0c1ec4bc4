/* Says how the analysis has decided which client a transaction belongs to. */
import { userSite } from '../../checks/queries/report-sites.ts';
import type { OperationCall } from '../../domain/errors.ts';
import { ownersOf } from '../../domain/values.ts';
import type { Assumptions } from '../../kafka/recognition/inference.ts';
import { isInRunner } from '../../kafka/runner.ts';
import { wrapperShape } from '../../kafka/wrappers.ts';
import type { Settings } from '../../../settings.ts';
import type { ClientEvidence } from '../../explanation.ts';
import type { Recording } from './stops.ts';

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

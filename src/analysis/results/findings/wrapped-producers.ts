/* Tells a producer whose creation was seen from one that only has a client's type, and may be a wrapper. */
import { profileOf } from '../../../clients/index.js';
import { oncePer } from '../../../support/memoize.js';
import type { CheckReport } from '../../checks/check.js';
import { userSite } from '../../checks/queries/report-sites.js';
import { ownersOf, type Value } from '../../domain/values.js';
import type { Location } from '../../ir/instructions.js';
import type { Run } from '../runs/run-checks.js';

const isCreated = (producer: Value): boolean =>
  ownersOf(producer).some((owner) => owner.kind === 'term' && owner.op === 'resource');

/** The operations that, in some calling context, get a producer whose creation was not seen. */
const callsOnUnseenProducers = oncePer(({ operations }: Run): ReadonlySet<Location> => {
  const calls = [...operations.values()].filter(({ producer }) => !isCreated(producer));
  return new Set(calls.map(({ site }) => userSite(site).at));
});

/**
 * Whether a wrapper may change the errors of a report's call. The KIP-1050 API is assumed to have the Java
 * client's errors.
 */
export const mayBeWrapped = (run: Run, { client, call }: CheckReport): boolean =>
  !profileOf(client).hasAssumedErrors && callsOnUnseenProducers(run).has(userSite(call).at);

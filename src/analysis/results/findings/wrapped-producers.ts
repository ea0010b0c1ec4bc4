/* Tells a producer whose creation was seen from one that only has a client's type, and may be a wrapper. */
import { profileOf } from '../../../clients/index.ts';
import { oncePer } from '../../../support/memoize.ts';
import type { CheckReport } from '../../checks/check.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import { ownersOf, type Value } from '../../domain/values.ts';
import type { Location } from '../../ir/instructions.ts';
import type { Run } from '../runs/run-checks.ts';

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

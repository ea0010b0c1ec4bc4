/*
 * Lists the checks that are off for a transaction, or that check less. The lists follow from `KINDS` and the
 * client's profile, so a check leaves them once the profile has what it needs.
 */
import { isUnidentified, possibleClients } from '../../../clients/derived-facts.ts';
import { profileOf, type ClientId } from '../../../clients/index.ts';
import { KINDS, type FindingKind } from '../../checks/finding-kind.ts';
import type { OperationCall } from '../../domain/errors.ts';
import type { ClientEvidence, LimitedChecks } from '../../explanation.ts';

const NEEDING_CONSUMER: readonly FindingKind[] = ['auto-commit', 'missing-rewind', 'missing-offsets'];

/** Whether a check does less for a client that was recognised only by its methods. */
function isLimitedByInference(kind: FindingKind, client: ClientId): boolean {
  const { consumer, behaviour } = profileOf(client);
  switch (kind) {
    case 'concurrent':
      return !behaviour.neverQueuesBegins;
    case 'invalid-producer':
      return true; // a wrapper may add settings
    case 'auto-commit':
    case 'outside':
      return !consumer;
    case 'parallel-sends':
      return possibleClients(client).some(
        (other) => profileOf(other).behaviour.parallelSends !== behaviour.parallelSends,
      );
    default:
      return KINDS[kind].needsExactClient;
  }
}

/** @param hasConsumer - Whether the run has recognised any consumer. */
export function limitedChecksOf(
  operations: readonly OperationCall[],
  client: ClientId,
  evidence: ClientEvidence,
  hasConsumer: boolean,
): LimitedChecks {
  const isInferred = evidence.kind === 'inferred' || isUnidentified(client);
  const sendsOffsets = operations.some(({ table }) => table.operation === 'sendOffsets');
  const kinds = Object.keys(KINDS) as FindingKind[];
  return {
    byClient: isInferred ? kinds.filter((kind) => isLimitedByInference(kind, client)) : [],
    byConsumer: sendsOffsets && !hasConsumer ? NEEDING_CONSUMER : [],
  };
}

/* The `TransactionError` with which the transaction runner rejects. */
import { profileOf, type ErrorVariant } from '../../../clients/index.ts';
import { categoryOfError } from '../../../clients/overrides.ts';
import type { ErrorLayer } from '../../../clients/profile.ts';
import type { Value } from '../../domain/values.ts';
import { type VariantTable } from '../../domain/variants.ts';
import { scanFile } from '../../project/file-scan.ts';

export const RUNNER_ERROR = 'TransactionError';

export const isRunnerErrorClass = (value: Value | undefined): boolean =>
  value?.kind === 'closure' &&
  value.fn.name === RUNNER_ERROR &&
  scanFile(value.fn.at.file).runner !== undefined;

/** The runner's error around one variant of a client's. */
export function runnerErrorOf(variant: ErrorVariant, { client, operation }: VariantTable): ErrorLayer {
  const profile = profileOf(client);
  const category = categoryOfError(profile.id, variant, operation);
  const isRefused = profile.behaviour.abortsAfterFailedCommit && category === 'producer-abortable';
  const outcome = operation === 'commit' && !isRefused ? 'in-doubt' : 'aborted';
  return { classes: [RUNNER_ERROR, 'Error'], fields: { name: RUNNER_ERROR, operation, outcome, category } };
}

import type { Category, Operation } from '../taxonomy/index.ts';
import { categoryOfError } from './overrides.ts';
import type { ClientId, ErrorVariant } from './profile.ts';

const REFUSALS: readonly Category[] = ['producer-abortable', 'invalid-configuration'];

interface Errors {
  readonly client: ClientId;
  readonly operation: Operation;
  readonly variants: ReadonlySet<ErrorVariant>;
}

/**
 * Whether all of these errors are abortable or configuration errors. The call was then refused, so a message
 * must not say that it may have timed out.
 */
export function isRefusal({ client, operation, variants }: Errors): boolean {
  const categories = Array.from(variants, (variant) => categoryOfError(client, variant, operation));
  return categories.length > 0 && categories.every((category) => REFUSALS.includes(category));
}

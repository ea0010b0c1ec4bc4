import type { Category, Operation } from '../taxonomy/index.js';
import { categoryOfError } from './overrides.js';
import type { ClientId, ErrorVariant } from './profile.js';

const REFUSALS: readonly Category[] = ['producer-abortable', 'invalid-configuration'];

interface Errors {
  readonly client: ClientId;
  readonly operation: Operation;
  readonly variants: ReadonlySet<ErrorVariant>;
}

/** Whether there are only abortable and configuration errors, so that no text may speak of a timeout. */
export function isRefusal({ client, operation, variants }: Errors): boolean {
  const categories = Array.from(variants, (variant) => categoryOfError(client, variant, operation));
  return categories.length > 0 && categories.every((category) => REFUSALS.includes(category));
}

/* What each error means for the producer and its transaction, from the taxonomy and the client's profile. */
import { oncePer } from '../../../support/memoize.ts';
import { LIBRDKAFKA_CODES } from '../../../clients/codes/librdkafka.ts';
import { isShapeless } from '../../../clients/error-shapes.ts';
import { profileOf } from '../../../clients/index.ts';
import type { ErrorLayer, ErrorVariant } from '../../../clients/profile.ts';
import {
  categoriesLeaving,
  REPEATED_ABORT,
  RETRIABLE_CATEGORIES,
  type Mistake,
  type TransactionState,
} from '../../../taxonomy/index.ts';
import type { ErrorOrigin, ErrorRecord } from '../../domain/errors.ts';
import { maskOf, overlap, type VariantTable } from '../../domain/variants.ts';

const variantsWhere = (table: VariantTable, test: (variant: ErrorVariant) => boolean): bigint =>
  table.variants.reduce((mask, variant, index) => (test(variant) ? mask | (1n << BigInt(index)) : mask), 0n);

/** The variants whose outermost error passes a test. */
const variantsWith = (table: VariantTable, test: (fields: ErrorLayer['fields']) => boolean): bigint =>
  variantsWhere(table, ({ layers }) => test(layers[0].fields));

/** The errors that are application-recoverable because no table names them. */
export const unknownVariants = oncePer(
  (table: VariantTable): bigint =>
    variantsWhere(table, ({ row }) => row === 'unknown') & maskOf(table, 'application-recoverable'),
);

/** The unknown errors that a client can raise by itself. A protocol error comes from a broker. */
export const unknownLocalVariants = oncePer(
  (table: VariantTable): bigint =>
    unknownVariants(table) &
    variantsWhere(table, ({ layers }) => !layers[0].classes[0]?.endsWith('ProtocolError')),
);

/** The errors that a program cannot tell from its own. */
export const shapelessVariants = oncePer((table: VariantTable): bigint =>
  variantsWhere(table, ({ layers }) => isShapeless(layers[0])),
);

/** The errors of an operation that one of the three main mistakes is about. */
export const variantsOfMistake = (table: VariantTable, { operations, categories }: Mistake): bigint =>
  operations.includes(table.operation) ? maskOf(table, ...categories) & table.raised : 0n;

/** The errors about the client's own state that it flags as retriable. `raised` excludes such errors. */
export const retriableStateVariants = (table: VariantTable): bigint =>
  variantsWith(table, (fields) => fields['retriable'] === true) & ~table.raised;

/** The retriable errors, and those of the client's own state that it flags as retriable. */
export const retriableVariants = (table: VariantTable): bigint =>
  (maskOf(table, ...RETRIABLE_CATEGORIES) & table.raised) | retriableStateVariants(table);

/** The errors that leave the transaction in a state. With kafkajs, every failed commit or abort is fatal. */
export function variantsLeaving(table: VariantTable, state: TransactionState): bigint {
  const { client, operation, raised } = table;
  if ((operation === 'commit' || operation === 'abort') && profileOf(client).behaviour.stuckAfterFailedEnd) {
    return state === 'defunct' ? raised : 0n;
  }
  return raised & maskOf(table, ...categoriesLeaving(operation, state));
}

/** The errors after which the producer is unusable. */
export const defunctVariants = (table: VariantTable): bigint => variantsLeaving(table, 'defunct');

/** The errors of a commit after which the transaction may be committed. */
export const inDoubtVariants = (table: VariantTable): bigint =>
  variantsLeaving(table, 'in-doubt') | defunctVariants(table);

/** The errors with which a broker says that it has fenced the producer. */
const fencingVariants = oncePer(
  (table: VariantTable): bigint =>
    variantsWhere(
      table,
      ({ row }) => row === 'ProducerFencedException' || row === 'InvalidProducerEpochException',
    ) & maskOf(table, 'application-recoverable'),
);

/** Whether the client refuses an abort after any error of this call, as kafkajs does after a commit. */
export const isAbortAlwaysRefused = ({ table }: ErrorRecord): boolean =>
  table?.operation === 'commit' && !profileOf(table.client).behaviour.abortsAfterFailedCommit;

/** The variants of an error after which an abort is certain to be refused. */
export function unabortableVariants(error: ErrorRecord): bigint {
  const { table } = error;
  if (!table) return 0n;
  if (isAbortAlwaysRefused(error)) return table.all;
  return profileOf(table.client).behaviour.abortProves.includes('not-fenced') ? fencingVariants(table) : 0n;
}

/** The errors of an abort after which another abort is of no use. */
export function finalAbortVariants(table: VariantTable): bigint {
  return profileOf(table.client).behaviour.resumesAbort
    ? variantsOfMistake(table, REPEATED_ABORT)
    : table.raised;
}

/** The errors of a send after which the producer's next batch can be lost or refused, even after an abort. */
export function sequenceBreakingVariants(table: VariantTable): bigint {
  const reusable = profileOf(table.client).behaviour.reusableAfterFailedSend;
  return table.operation === 'send' && reusable === 'never' ? table.raised : 0n;
}

export const unusableVariants = (table: VariantTable): bigint =>
  defunctVariants(table) | sequenceBreakingVariants(table);

/**
 * The errors of a send, of offsets or of a commit that leave the producer unusable for the next transaction.
 * Those of an abort are left out.
 */
export const lastingVariants = (table: VariantTable): bigint =>
  ['send', 'sendOffsets', 'commit'].includes(table.operation) ? unusableVariants(table) : 0n;

/** Whether a test has kept the unknown errors of an operation off a path. */
export const isListed = ({ call, mask }: ErrorOrigin): boolean =>
  call !== undefined && !overlap(mask, unknownVariants(call.table));

/** Whether a test, such as `if (isAbortable(error))`, has kept the errors that need a recovery off a path. */
export const isPicked = ({ call, mask }: ErrorOrigin): boolean =>
  call !== undefined && !overlap(mask, lastingVariants(call.table) | unknownVariants(call.table));

/** The errors with which librdkafka says that the call itself has timed out, and must be resumed. */
export const timeoutVariants = (table: VariantTable): bigint =>
  variantsWith(table, (fields) => fields['code'] === LIBRDKAFKA_CODES.ERR__TIMED_OUT);

/* The errors that an operation can raise with a client. A set of them is a bit mask over the operation's table. */
import {
  profileOf,
  type CallStyle,
  type ClientId,
  type ClientProfile,
  type ErrorVariant,
} from '../../clients/index.js';
import { overrideOf } from '../../clients/overrides.js';
import { categoryOf, rowOf, type Category, type Operation, type RowId } from '../../taxonomy/index.js';

/** What an error means for the transaction and the producer. `before-send`: back-pressure, nothing was sent. */
export type Effect = 'retriable' | 'abortable' | 'recoverable' | 'configuration' | 'before-send';

export const effectOfCategory: Readonly<Record<Category, Effect>> = {
  'producer-retriable': 'retriable',
  'producer-refresh-retriable': 'retriable',
  'producer-abortable': 'abortable',
  'application-recoverable': 'recoverable',
  'invalid-configuration': 'configuration',
};

/** The variants of an operation's errors, and the bits of those with the same effect. */
export interface VariantTable {
  readonly client: ClientId;
  readonly operation: Operation;
  readonly style: CallStyle;
  readonly variants: readonly ErrorVariant[];
  readonly masks: ReadonlyMap<Effect, bigint>;
  /** The variants that belong to a row or are unknown, without the client's own state errors. */
  readonly raised: bigint;
  readonly all: bigint;
}

/**
 * Of variants that no program can tell apart, those of KIP-1050's own rows: what the KIP does not list is handled as the listed
 * error that looks the same.
 */
function distinguishable(variants: readonly ErrorVariant[]): readonly ErrorVariant[] {
  const listed = new Set<string>();
  const looks = (v: ErrorVariant): string => JSON.stringify([v.layers, v.inner]);
  const isListed = (v: ErrorVariant): boolean =>
    v.row !== 'local' && v.row !== 'unknown' && rowOf(v.row).inKip;
  for (const variant of variants) if (isListed(variant)) listed.add(looks(variant));
  return variants.filter(
    (v) => v.row === 'unknown' || v.row === 'local' || isListed(v) || !listed.has(looks(v)),
  );
}

/** The category that an error is handled by: the row's, unless the client has an override. */
export const categoryOfVariant = (
  profile: ClientProfile,
  variant: ErrorVariant,
  operation: Operation,
): Category =>
  overrideOf(profile.id, variant)?.category ??
  categoryOf(variant.row === 'local' ? 'unknown' : variant.row, operation);

const tables = new Map<string, VariantTable>();

/** The variants of an operation's errors in a client, without those of the `excluded` ranges of releases. */
export function variantTable(
  client: ClientId,
  operation: Operation,
  style: CallStyle,
  excluded: readonly string[] = [],
): VariantTable {
  const key = `${client} ${operation} ${style} ${excluded.join()}`;
  let table = tables.get(key);
  if (table) return table;
  const profile = profileOf(client);
  const variants = distinguishable(
    profile.variantsOf(operation, style).filter(({ releases = '' }) => !excluded.includes(releases)),
  );
  const masks = new Map<Effect, bigint>();
  let raised = 0n;
  for (const [index, variant] of variants.entries()) {
    const bit = 1n << BigInt(index);
    if (variant.row !== 'local') raised |= bit;
    const effect = variant.beforeSend
      ? 'before-send'
      : effectOfCategory[categoryOfVariant(profile, variant, operation)];
    masks.set(effect, (masks.get(effect) ?? 0n) | bit);
  }
  table = { client, operation, style, variants, masks, raised, all: (1n << BigInt(variants.length)) - 1n };
  tables.set(key, table);
  return table;
}

/** The variants of a table that a mask selects. */
export const variantsIn = (table: VariantTable, mask: bigint): readonly ErrorVariant[] =>
  table.variants.filter((_, index) => (mask & (1n << BigInt(index))) !== 0n);

/** The rows of the variants that a mask selects, without the client's own state errors. */
export const rowsIn = (table: VariantTable, mask: bigint): ReadonlySet<RowId | 'unknown'> =>
  new Set(variantsIn(table, mask).flatMap(({ row }) => (row === 'local' ? [] : row)));

/** The bits of an effect. */
export const maskOf = (table: VariantTable, effect: Effect): bigint => table.masks.get(effect) ?? 0n;

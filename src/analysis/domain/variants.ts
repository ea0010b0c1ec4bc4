/*
 * The errors that an operation can raise with a client. A set of them is a bit mask over the operation's
 * table.
 */
import { profileOf, type CallStyle, type ClientId, type ErrorVariant } from '../../clients/index.ts';
import { categoryOfError } from '../../clients/overrides.ts';
import { rowOf, type Category, type Operation, type RowId } from '../../taxonomy/index.ts';

/** The variants of an operation's errors, and the bits of those in each category. */
export interface VariantTable {
  readonly client: ClientId;
  readonly operation: Operation;
  readonly style: CallStyle;
  readonly variants: readonly ErrorVariant[];
  readonly masks: ReadonlyMap<Category, bigint>;
  /** Back-pressure, such as a full queue. Nothing was sent, so these variants are in no category. */
  readonly beforeSend: bigint;
  /** All variants but the `local` ones: the client's own state errors, such as "not connected". */
  readonly raised: bigint;
  readonly all: bigint;
}

/**
 * Drops each variant that KIP-1050 does not list, if it looks like one that it does list. No program can tell
 * the two apart, so both are handled as the listed error.
 */
function distinguishable(variants: readonly ErrorVariant[]): readonly ErrorVariant[] {
  const listed = new Set<string>();
  const appearanceOf = (variant: ErrorVariant): string => JSON.stringify([variant.layers, variant.inner]);
  const isListed = (variant: ErrorVariant): boolean =>
    variant.row !== 'local' && variant.row !== 'unknown' && rowOf(variant.row).inKip;
  for (const variant of variants) if (isListed(variant)) listed.add(appearanceOf(variant));
  return variants.filter(
    (variant) =>
      variant.row === 'unknown' ||
      variant.row === 'local' ||
      isListed(variant) ||
      !listed.has(appearanceOf(variant)),
  );
}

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
  tables.set(key, (table = tableOf(client, operation, style, variants)));
  return table;
}

/** Sorts variants into their categories. */
export function tableOf(
  client: ClientId,
  operation: Operation,
  style: CallStyle,
  variants: readonly ErrorVariant[],
): VariantTable {
  const masks = new Map<Category, bigint>();
  let [raised, beforeSend] = [0n, 0n];
  for (const [index, variant] of variants.entries()) {
    const bit = 1n << BigInt(index);
    if (variant.row !== 'local') raised |= bit;
    const category = categoryOfError(client, variant, operation);
    if (variant.beforeSend) beforeSend |= bit;
    else masks.set(category, (masks.get(category) ?? 0n) | bit);
  }
  return {
    client,
    operation,
    style,
    variants,
    masks,
    beforeSend,
    raised,
    all: (1n << BigInt(variants.length)) - 1n,
  };
}

/** The variants of a table that a mask selects. */
export const variantsIn = (table: VariantTable, mask: bigint): readonly ErrorVariant[] =>
  table.variants.filter((_, index) => (mask & (1n << BigInt(index))) !== 0n);

/** The rows of the variants that a mask selects, without the client's own state errors. */
export const rowsIn = (table: VariantTable, mask: bigint): ReadonlySet<RowId | 'unknown'> =>
  new Set(variantsIn(table, mask).flatMap(({ row }) => (row === 'local' ? [] : row)));

/** The variants of some categories. */
export const maskOf = (table: VariantTable, ...categories: readonly Category[]): bigint =>
  categories.reduce((mask, category) => mask | (table.masks.get(category) ?? 0n), 0n);

/** The variants of the first set that the second does not have. */
export const without = (variants: bigint, excluded: bigint): bigint => variants & ~excluded;

export const isSubset = (variants: bigint, all: bigint): boolean => without(variants, all) === 0n;

export const overlap = (first: bigint, second: bigint): boolean => (first & second) !== 0n;

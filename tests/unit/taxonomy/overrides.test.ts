import { expect, it } from 'vitest';
import { profiles, variantsInAnyStyle } from '../../../src/clients/index.ts';
import { INFERRED_PROFILES } from '../../../src/clients/inferred.ts';
import { CATEGORY_OVERRIDES, categoryOfError, categoryOverrideOf } from '../../../src/clients/overrides.ts';
import { CATEGORIES, categoryOf, isRowId, OPERATIONS, rowOf } from '../../../src/taxonomy/index.ts';

const errors = [...profiles, ...INFERRED_PROFILES].flatMap((profile) =>
  OPERATIONS.flatMap((operation) =>
    variantsInAnyStyle(profile.id, operation).flatMap((variant) =>
      isRowId(variant.row) ? [{ profile, operation, variant, row: rowOf(variant.row) }] : [],
    ),
  ),
);

it.each(CATEGORIES)('an error follows its row to %s, unless an override is listed', (category) => {
  const wrong = errors.filter(({ profile, operation, variant, row }) => {
    const { after } = row;
    Object.assign(row, { after: { producerApi: category, transactionApi: category } });
    const changed = categoryOfError(profile.id, variant, operation);
    Object.assign(row, { after });
    return changed !== (categoryOverrideOf(profile.id, variant)?.category ?? category);
  });

  expect(wrong.map(({ profile, operation, row }) => `${profile.id} ${operation} ${row.id}`)).toEqual([]);
});

it.each(CATEGORY_OVERRIDES)('an override changes some category: $reason', (override) => {
  const changed = errors.filter(
    ({ profile, operation, variant, row }) =>
      categoryOverrideOf(profile.id, variant) === override &&
      categoryOf(row.id, operation) !== override.category,
  );

  expect(changed).not.toEqual([]);
});

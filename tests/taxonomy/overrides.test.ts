import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { expect, it } from 'vitest';
import { profiles, variantsInAnyStyle } from '../../src/clients/index.js';
import { INFERRED_PROFILES } from '../../src/clients/inferred.js';
import { CATEGORY_OVERRIDES, overrideOf } from '../../src/clients/overrides.js';
import { categoryOfVariant } from '../../src/analysis/domain/variants.js';
import { CATEGORIES, categoryOf, isRowId, OPERATIONS, rowOf } from '../../src/taxonomy/index.js';
import { lint } from '../lint.js';
import { confluent, kafkajs, platformatic } from '../rules/clients.js';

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
    const changed = categoryOfVariant(profile, variant, operation);
    Object.assign(row, { after });
    return changed !== (overrideOf(profile.id, variant)?.category ?? category);
  });

  expect(wrong.map(({ profile, operation, row }) => `${profile.id} ${operation} ${row.id}`)).toEqual([]);
});

it.each(CATEGORY_OVERRIDES)('an override changes some category: $reason', (override) => {
  const changed = errors.filter(
    ({ profile, operation, variant, row }) =>
      overrideOf(profile.id, variant) === override && categoryOf(row.id, operation) !== override.category,
  );

  expect(changed).not.toEqual([]);
});

it('a changed row changes the rule that reports', () => {
  const resending = (begin: string, isTimeOut: string): string => `
export async function publish(record) {
  const tx = await producer.${begin}();
  for (let left = 3; ; left--) {
    try { await tx.send(record); break; } catch (error) { if (left === 0 || !(${isTimeOut})) process.exit(1); }
  }
  await tx.commit();
}`;
  const programs = [
    kafkajs(resending('transaction', "error.cause?.type === 'REQUEST_TIMED_OUT'")),
    confluent(resending('transaction', 'error.code === KafkaJS.ErrorCodes.ERR_REQUEST_TIMED_OUT')),
    platformatic(resending('beginTransaction', "error.findBy('apiId', 'REQUEST_TIMED_OUT')")),
  ];
  const script = path.join(import.meta.dirname, 'changed-row.ts');
  const output = execFileSync(process.execPath, ['--import=@oxc-node/core/register', script, ...programs]);

  expect(programs.map((code) => lint(code, 'orders.js').map(({ rule }) => rule))).toEqual(
    programs.map(() => ['no-transactional-send-retry']),
  );
  expect(JSON.parse(output.toString())).toEqual(programs.map(() => ['no-futile-retry']));
});

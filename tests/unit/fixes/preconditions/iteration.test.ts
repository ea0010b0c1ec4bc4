import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.ts';
import { resendingPublisher } from '../../../harness/programs/java-api.ts';

const tierOf = (code: string, file: string): string | undefined =>
  offersOf(code, file, /send-retry|around-abort/)[0]?.summary.split(':')[0];

it.each([
  ['records: readonly object[]', 'autofix'],
  ['...records', 'autofix'],
  ['records: Iterable<object>', 'editor'],
  ['records', 'editor'],
])('gives a resend in a loop over `%s` the tier %s', (parameter, tier) => {
  expect(
    tierOf(resendingPublisher(parameter, 'for (const record of records)').replace('export ', ''), 'app.ts'),
  ).toBe(tier);
});

// The table of errors on the page of each main rule, from its entry in the taxonomy.

import { basename } from 'node:path';
import {
  categoryOf,
  REPEATED_ABORT,
  RESEND,
  rows,
  SKIPPED_RECOVERY,
  type Category,
  type Mistake,
} from '../../src/taxonomy/index.js';

const MISTAKES: Readonly<Partial<Record<string, Mistake>>> = {
  'no-transactional-send-retry': RESEND,
  'no-abortable-handling-around-abort': REPEATED_ABORT,
  'require-application-recoverable-path': SKIPPED_RECOVERY,
};

const code = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ');

function errorsOf({ operations }: Mistake, category: Category): string {
  const ids = rows
    .filter(
      ({ id, inKip, raisedBy }) =>
        inKip && operations.some((one) => raisedBy.includes(one) && categoryOf(id, one) === category),
    )
    .map(({ id }) => id);
  if (ids.length === 0) return 'None: the operation never raises this category';
  return category === 'application-recoverable' ? `${code(ids)}, and any unknown error` : code(ids);
}

const tableOf = (mistake: Mistake): string =>
  [
    `The rule covers these errors of ${code(mistake.operations)}, and others of the same [categories](../reference/taxonomy.md).`,
    '',
    '| Category | Errors in KIP-1050 |',
    '| - | - |',
    ...mistake.categories.map((category) => `| ${category} | ${errorsOf(mistake, category)} |`),
  ].join('\n');

/** Writes the table between the markers of a main rule's page. Other pages stay as they are. */
export function withErrorTable(page: string, file: string): string {
  const mistake = MISTAKES[basename(file, '.md')];
  return mistake
    ? page.replace(/(?<=<!-- begin errors -->)[^]*(?=<!-- end errors -->)/, `\n\n${tableOf(mistake)}\n\n`)
    : page;
}

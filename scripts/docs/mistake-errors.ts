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
} from '../../src/taxonomy/index.ts';

const MISTAKES: Readonly<Partial<Record<string, Mistake>>> = {
  'no-transactional-send-retry': RESEND,
  'no-abortable-handling-around-abort': REPEATED_ABORT,
  'require-application-recoverable-path': SKIPPED_RECOVERY,
};

const code = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ');

/** For example "`send`, `sendOffsets` or `commit`". */
const anyOf = (names: readonly string[]): string => code(names).replace(/, (?=[^,]*$)/, ' or ');

function errorsOf({ operations }: Mistake, category: Category): string {
  const ids = rows
    .filter(
      ({ id, inKip, raisedBy }) =>
        inKip && operations.some((one) => raisedBy.includes(one) && categoryOf(id, one) === category),
    )
    .map(({ id }) => id);
  if (ids.length === 0) {
    return `KIP-1050 says that ${anyOf(operations)} never raises such an error. The rule reports code that tests for one.`;
  }
  return category === 'application-recoverable' ? `${code(ids)}, and any unknown error` : code(ids);
}

const tableOf = (mistake: Mistake): string =>
  [
    `The rule checks these errors of ${anyOf(mistake.operations)}, and the [other errors](../reference/taxonomy.md#other-errors) of their categories.`,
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

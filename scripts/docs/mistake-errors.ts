// The list of error categories on the page of each main rule, from its entry in the taxonomy.

import { basename } from 'node:path';
import { REPEATED_ABORT, RESEND, SKIPPED_RECOVERY, type Mistake } from '../../src/taxonomy/index.ts';

const MISTAKES: Readonly<Partial<Record<string, Mistake>>> = {
  'no-transactional-send-retry': RESEND,
  'no-abortable-handling-around-abort': REPEATED_ABORT,
  'require-application-recoverable-path': SKIPPED_RECOVERY,
};

const code = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ');

/** For example "`send`, `sendOffsets` or `commit`". */
const anyOf = (names: readonly string[]): string => code(names).replace(/, (?=[^,]*$)/, ' or ');

const sentenceOf = ({ operations, categories }: Mistake): string =>
  `The rule checks the errors of ${anyOf(operations)} in these [categories](../reference/taxonomy.md#categories): ${categories.join(', ')}.`;

/** Writes the sentence between the markers of a main rule's page. Other pages stay as they are. */
export function withErrorCategories(page: string, file: string): string {
  const mistake = MISTAKES[basename(file, '.md')];
  return mistake
    ? page.replace(/(?<=<!-- begin errors -->)[^]*(?=<!-- end errors -->)/, `\n\n${sentenceOf(mistake)}\n\n`)
    : page;
}

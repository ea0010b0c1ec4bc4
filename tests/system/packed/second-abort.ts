/*
 * The mistake in the examples of examples/setups has only a suggestion. Tests of `--fix` replace it with one
 * that has an autofix.
 */
import { readFile, writeFile } from 'node:fs/promises';

const ABORTS_TWICE = `  try {
    await transaction.abort();
  } catch (error) {
    if (!(error instanceof Error && error.name === 'TransactionAbortableException')) throw error;
    await transaction.abort();
  }
`;

/** What `--fix` makes of the second abort. */
export const ABORTS_ONCE = 'producer.transaction();\n  await transaction.abort();\n}';

/** An example with a second abort in place of its `try`. */
export const withSecondAbort = (example: string): string =>
  example.replace(/^ {2}try \{[^]*^ {2}\}\n/m, ABORTS_TWICE);

export async function plantSecondAbort(file: string): Promise<void> {
  await writeFile(file, withSecondAbort(await readFile(file, 'utf8')));
}

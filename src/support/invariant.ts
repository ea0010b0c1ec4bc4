/**
 * Whether the analysis checks its own invariants. The tests turn this on. The build makes it `false`, which
 * removes the checks from the bundle.
 */
export const CHECKS_INVARIANTS = process.env['KAFKA_TRANSACTIONS_INVARIANTS'] === 'true';

/** Throws for a broken invariant, which is a bug in the plugin whatever the analysed code does. */
export function failInvariant(
  problem: string,
  { file, line }: { readonly file: string; readonly line: number },
): never {
  throw new Error(`Broken invariant at ${file}:${line}: ${problem}`);
}

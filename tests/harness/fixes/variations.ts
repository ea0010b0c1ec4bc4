import { expect, it } from 'vitest';
import { inTransaction as inExportedTransaction, supervised, type Template } from '../fix-preludes.ts';
import { messagesOf } from '../lint.ts';

export const inSupervisedTransaction = (work: string, parameter?: string): string =>
  supervised(inExportedTransaction(work, parameter));

/**
 * Tests that a rule reports all variations of a program, and that `--fix` changes the safe ones and no
 * others. The suggested ones get one suggestion. The unsafe ones get at most a suggestion. The unsupported
 * ones get none, although one would be safe.
 */
export function itFixesOnly(
  rule: string,
  program: Template,
  variations: Partial<Record<'safe' | 'suggested' | 'unsafe' | 'unsupported', readonly string[][]>>,
  filename = 'program.ts',
): void {
  for (const [kind, all] of Object.entries(variations)) {
    for (const parts of all) {
      it(`is ${kind}: ${parts.join(' ').replaceAll(/\s+/g, ' ')}`, () => {
        const reports = messagesOf(program(...parts), filename).filter(({ ruleId }) =>
          ruleId?.endsWith(`/${rule}`),
        );

        expect(reports).not.toEqual([]);
        expect(reports.some(({ fix }) => fix)).toBe(kind === 'safe');
        if (kind === 'suggested') expect(reports[0]?.suggestions).toHaveLength(1);
        if (kind === 'unsupported') expect(reports[0]?.suggestions).toBeUndefined();
      });
    }
  }
}

import { readFileSync } from 'node:fs';
import { parseForESLint } from '@typescript-eslint/parser';
import { analyseSource } from '../../../../src/analysis/analyse.ts';
import { analysisOf, examinedFileOf, skipReasonOf } from '../../../../src/analysis/index.ts';
import type { Analysis } from '../../../../src/analysis/result.ts';
import { importersOf } from '../../../../src/analysis/project/package-index.ts';
import type { Parser } from '../../../../src/analysis/project/parse.ts';
import { projectRootOf } from '../../../../src/analysis/project/resolution/project-root.ts';
import type { SkipReason } from '../../../../src/analysis/selection/plan.ts';
import { reachesKafka } from '../../../../src/analysis/selection/transaction-files.ts';
import { NO_SETTINGS } from '../../../../src/settings.ts';
import { reachableFrom } from '../../../../src/support/work-list.ts';
import { sourceOf } from '../../../harness/source-of.ts';

const parser = { parseForESLint } as Parser;

/** The reasons that claim that there is nothing to find. */
const CLAIMS: readonly SkipReason[] = [
  'no-client-dependency',
  'no-transaction',
  'transaction-not-used',
  'harmless-caller',
];

const findingsIn = (analysis: Analysis | undefined): string[] =>
  analysis?.findings.map(({ kind, node }) => `${kind} on line ${node.loc.start.line}`) ?? [];

/**
 * The findings that a file has only without the selection: analysed whatever its text, and wired by every
 * importer that has Kafka, at any distance.
 */
export function lostFindings(file: string, cwd: string): string[] {
  const source = sourceOf(readFileSync(file, 'utf8'), file);
  const context = { filename: file, cwd, settings: {}, languageOptions: { parser } };
  const reason = skipReasonOf(source, context);
  if (reason && !CLAIMS.includes(reason)) return [];
  const root = projectRootOf(file, cwd);
  const importers = [...reachableFrom([file], (one) => importersOf(one, root))]
    .slice(1)
    .filter((one) => reachesKafka(one, root))
    .reverse();
  // Both analyses would be the same run.
  if (!reason && importers.length === 0) return [];
  const selected = findingsIn(analysisOf(source, context));
  const everything = analyseSource(source, examinedFileOf(context, source, undefined), {
    settings: NO_SETTINGS,
    cwd,
    root,
    parser,
    wiringFiles: importers,
  });
  return findingsIn(everything).filter((finding) => !selected.includes(finding));
}

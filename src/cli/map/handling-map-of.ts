import { resolve } from 'node:path';
import type { TSESLint } from '@typescript-eslint/utils';
import { analyse, skipReasonOf, usesTypes, type FileContext } from '../../analysis/index.ts';
import type { TextPosition } from '../../analysis/timeline-result.ts';
import { realPathOf } from '../../analysis/project/file-system.ts';
import { hasClientDependency } from '../../analysis/project/resolution/packages.ts';
import { projectRootOf } from '../../analysis/project/resolution/project-root.ts';
import { relativePath } from '../../support/relative-path.ts';
import type { HandlingMap, Place } from './handling-map.ts';
import { hasLostPath } from './layout.ts';
import { mapLimitOf } from './map-limit.ts';
import { lineOf } from './places.ts';
import { mapReportOf } from './reports.ts';
import { findingsIn, mapTableOf } from './table.ts';
import { unresolvedCalls } from './unresolved-calls.ts';

/** The map of a file: for each transaction, what the program does after each operation's errors. */
export function handlingMapOf(sourceCode: Readonly<TSESLint.SourceCode>, context: FileContext): HandlingMap {
  const path = resolve(context.cwd, context.filename);
  const [realFile, realCwd] = [realPathOf(path), realPathOf(resolve(context.cwd))];
  const nameOf = (file: string): string => relativePath(file, realCwd);
  const placeAt = ({ file, line, column }: TextPosition): Place =>
    file === undefined ? { line, column } : { file: nameOf(file), line, column };

  const skipped = skipReasonOf(sourceCode, context);
  // The rules skip a caller that can do no harm, but the map still shows its transactions.
  const analysis =
    skipped && skipped !== 'harmless-caller'
      ? undefined
      : analyse(sourceCode, context, { types: usesTypes(context), timelines: true });
  const { transactions = [], limits: whileRecording = [] } = analysis?.timelines ?? {};
  const reached = [...(analysis?.limits ?? []), ...whileRecording].map((limit) =>
    mapLimitOf(limit, realFile, nameOf),
  );
  const limits = [...new Map(reached.map((limit) => [JSON.stringify(limit), limit])).values()];

  const tables = transactions.map((transaction) =>
    mapTableOf(transaction, { isComplete: limits.length === 0, placeAt }),
  );
  const inTables = new Set(transactions.flatMap(findingsIn));
  const others = analysis?.findings.filter((finding) => !inTables.has(finding)) ?? [];
  const isKafkaProject = hasClientDependency(realFile, projectRootOf(realFile, realCwd));
  const unresolved = unresolvedCalls(sourceCode, analysis, isKafkaProject);
  const cells = tables.flatMap(({ operations }) => operations.flatMap((line) => line.cells));
  return {
    file: relativePath(path, context.cwd),
    tables: tables.sort((a, b) => lineOf(a) - lineOf(b)),
    others: others.sort((a, b) => a.node.range[0] - b.node.range[0]).map(mapReportOf),
    limits,
    unresolved,
    complete: limits.length + unresolved.length === 0 && !cells.some(hasLostPath),
  };
}

/*
 * Places a mistake in a producer's settings in the file that creates the producer, if only the callers of
 * that file reveal it:
 *
 *   // journal.js: `options` is unknown here, and may have the missing `producerId`.
 *   const producer = new Producer({ ...options, idempotent: true });
 *
 * That file takes the report from the analyses of its importers, and the callers leave it out.
 */
import { withinStack } from '../../../support/syntax/within-stack.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import { MAX_SETTINGS_IMPORTERS } from '../../coverage-limits.ts';
import type { CheckReport } from '../../checks/check.ts';
import { importersOf } from '../../project/package-index.ts';
import { loadModule } from '../../project/parse.ts';
import type { Project } from '../../selection/project.ts';
import { isInProject, type ProjectScope } from '../../selection/scope.ts';
import { contractOf, settingMistakesIn, type SettingMistake } from '../runs/contracts.ts';
import type { Environment, Run } from '../runs/run-checks.ts';

/** The mistakes in a file's producer settings that the runs of its nearest importers find. */
function mistakesSeenByImporters(file: string, scope: ProjectScope): SettingMistake[] {
  const importers: string[] = [];
  // Only the order of the visits is used: it collects the nearest importers first.
  reachableFrom([file], (reached) => {
    if (reached !== file) importers.push(reached);
    return importers.length < MAX_SETTINGS_IMPORTERS ? importersOf(reached, scope.root) : [];
  });
  return importers
    .slice(0, MAX_SETTINGS_IMPORTERS)
    .flatMap((importer) => {
      const module = loadModule(importer, scope.parser);
      return (module && withinStack(() => settingMistakesIn(scope)(module))) ?? [];
    })
    .filter(({ at }) => at.file === file);
}

/** The reports on the settings of the linted file's producers that its importers have found. */
export function callerSettingReports(
  { unknownSettings, operations, project }: Run,
  environment: Environment,
): CheckReport[] {
  if (unknownSettings.size === 0 || operations.size === 0 || !isInProject(environment)) return [];
  return mistakesSeenByImporters(project.linted.file, environment).flatMap(({ at, ...mistake }) => {
    // The importers have seen the saved file. An unsaved edit elsewhere moves the settings, but keeps their
    // length. So match them by length, and by position too only if several have that length.
    const sameLength = [...unknownSettings].filter(([{ start, end }]) => end - start === at.end - at.start);
    const site = sameLength.find(([{ start }]) => sameLength.length === 1 || start === at.start)?.[1];
    return site ? { ...mistake, site, call: site, operation: 'create' } : [];
  });
}

/**
 * Whether the imported file that creates the producer makes this report, through
 * {@link callerSettingReports}.
 */
export function isReportedAtCreation(
  { kind, detail, site: { at } }: CheckReport,
  project: Project,
  environment: Environment,
): boolean {
  if (kind !== 'invalid-producer' || at.file === project.linted.file || !isInProject(environment)) {
    return false;
  }
  const module = project.isInstalled(at.file) ? undefined : project.moduleOf(at.file);
  const contract = module && contractOf(module, environment);
  // A file without a transaction may not be analysed at all. One that knows its settings asks no importer.
  if (!contract?.hasTransaction || !contract.unknownSettings.has(at.start)) return false;
  return mistakesSeenByImporters(at.file, environment).some(
    (mistake) => mistake.at.start === at.start && mistake.detail === detail,
  );
}

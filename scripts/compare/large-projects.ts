// The public projects of large-projects.json. They use Kafka without transactions, and model-written patches
// add transactions to a temporary copy.

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { applyPatch, type Patch } from './patches.ts';
import { checkoutOf, type Source } from './repositories.ts';
import { runCheck, type CheckRun, type MeasuredRun } from './run-check.ts';

export interface LargeProject extends Source {
  /** The parts that are copied. All paths here are relative to the repository. */
  readonly paths: readonly string[];
  /** Where `check` runs. */
  readonly cwd: string;
  readonly patches: readonly Patch[];
  /** The mistakes that the patched project has, model-labelled. */
  readonly labels: readonly { readonly rule: string; readonly file: string; readonly why: string }[];
  /** Each plants one further mistake in the patched project. */
  readonly slips: readonly (Patch & { readonly name: string; readonly rule: string })[];
}

export interface LargeRun extends MeasuredRun {
  readonly project: LargeProject;
  readonly parseSeconds: number;
  /** Empty unless the slips were tried. */
  readonly slips: readonly { readonly name: string; readonly rule: string; readonly isFound: boolean }[];
}

/** Also accepts sources without `.git`. Only their patched files can then be verified. */
function sourcesOf(project: LargeProject, checkouts: string | undefined): string {
  const folder = checkouts && path.resolve(checkouts, project.name.replace('/', '+'));
  return folder && existsSync(folder) && !existsSync(path.join(folder, '.git'))
    ? folder
    : checkoutOf(project, checkouts);
}

export async function inPatchedCopy<T>(
  project: LargeProject,
  checkouts: string | undefined,
  use: (cwd: string) => Promise<T>,
): Promise<T> {
  const sources = realpathSync(sourcesOf(project, checkouts));
  const copy = mkdtempSync(path.join(tmpdir(), 'large-project-'));
  try {
    for (const part of project.paths) {
      cpSync(path.join(sources, part), path.join(copy, part), {
        recursive: true,
        verbatimSymlinks: true,
        filter: (file) => !['.git', 'node_modules'].includes(path.basename(file)),
      });
    }
    for (const patch of project.patches) applyPatch(copy, patch);
    return await use(path.join(copy, project.cwd));
  } finally {
    rmSync(copy, { recursive: true });
  }
}

export const withSlip = (project: LargeProject, slip: Patch): LargeProject => ({
  ...project,
  patches: [...project.patches, slip],
});

function secondsToParse(cwd: string): number {
  const start = performance.now();
  execFileSync(process.execPath, [path.join(import.meta.dirname, 'parse-sources.mjs')], { cwd });
  return (performance.now() - start) / 1000;
}

/** Whether a rule reports more often in some file. */
function hasNewReport(rule: string, before: CheckRun, after: CheckRun): boolean {
  const count = ({ reports }: CheckRun, file: string): number =>
    reports.filter((report) => report.rule === rule && report.file === file).length;
  return after.reports.some(({ file }) => count(after, file) > count(before, file));
}

export async function measureLargeProject(
  build: string,
  project: LargeProject,
  checkouts: string | undefined,
  triesSlips: boolean,
): Promise<LargeRun> {
  const run = await inPatchedCopy(project, checkouts, async (cwd) => ({
    ...(await runCheck(build, cwd)),
    parseSeconds: secondsToParse(cwd),
  }));
  const slips = [];
  for (const slip of triesSlips ? project.slips : []) {
    const after = await inPatchedCopy(withSlip(project, slip), checkouts, (cwd) => runCheck(build, cwd));
    slips.push({ name: slip.name, rule: slip.rule, isFound: hasNewReport(slip.rule, run, after) });
  }
  return { ...run, project, slips };
}

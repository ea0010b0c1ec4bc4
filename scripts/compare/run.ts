// `npm run compare`.

import { statSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { buildOf, CACHE } from '../revisions.ts';
import { root } from '../root.ts';
import { repositoryAccuracy, serviceAccuracy } from './accuracy.ts';
import { codeBlock } from './code-block.ts';
import { differencesText, type Comparison } from './differences.ts';
import { largeProjectFigures } from './large-figures.ts';
import { inPatchedCopy, measureLargeProject, withSlip, type LargeProject } from './large-projects.ts';
import LARGE_PROJECTS from './large-projects.json' with { type: 'json' };
import { checkoutOf } from './repositories.ts';
import REPOSITORIES from './repositories.json' with { type: 'json' };
import { runCheck, type CheckRun } from './run-check.ts';
import { checkServices, VARIANTS } from './services.ts';
import { withStubbedBuild } from './stubbed-build.ts';

const HELP = `Usage: npm run compare -- [options] [services] [repositories] [large] [OWNER/NAME...]

Runs the working tree's \`check\`, and prints its accuracy as Markdown. By default it checks:

  services       the model-written services of tests/corpus/fixtures; needs no network
  repositories   the public repositories of scripts/compare/repositories.json
  large          the public projects of scripts/compare/large-projects.json, with transactions
                 added to a copy; also prints time and memory, so use an idle machine

OWNER/NAME selects one repository or large project. Nothing of theirs is installed or run.

Options:
      --against REVISION   build that revision too, and print the reports, notes and fixes
                           that differ; also accepts the folder of a built checkout
      --stub PATCH         build the working tree with that patch too, and print what
                           the patch changes; shows what a mechanism is worth
      --checkouts FOLDER   take the repositories from FOLDER/OWNER+NAME instead of cloning
      --plant-mistakes     also insert each large project's labelled mistakes, one at a time,
                           and count how many are reported, or print what differs
  -h, --help               show this help

Clones and builds are kept in ${CACHE}.

Exit codes:
  0  everything was checked, with or without differences
  1  a project could not be fetched or checked; the output names it
  2  invalid usage, or the revision or the patch could not be built`;

interface Project {
  readonly name: string;
  readonly check: (build: string) => Promise<CheckRun>;
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

const largeProject = (project: LargeProject, checkouts: string | undefined): Project => ({
  name: project.name,
  check: (build) => inPatchedCopy(project, checkouts, (cwd) => runCheck(build, cwd)),
});

/** Follows each large project with a project for each of its planted mistakes. */
const withPlantedMistakes = (projects: readonly Project[], checkouts: string | undefined): Project[] =>
  projects.flatMap((project) => {
    const large = LARGE_PROJECTS.find(({ name }) => name === project.name);
    const planted = large?.slips.map((slip) => ({
      ...largeProject(withSlip(large, slip), checkouts),
      name: `${large.name}+${slip.name}`,
    }));
    return [project, ...(planted ?? [])];
  });

function selectProjects(names: readonly string[], checkouts: string | undefined): Project[] {
  if (checkouts !== undefined && !statSync(checkouts, { throwIfNoEntry: false })?.isDirectory()) {
    throw new Error(`--checkouts: "${checkouts}" is not a folder.`);
  }
  const repositories = REPOSITORIES.map((repository): Project => ({
    name: repository.name,
    check: (build) => runCheck(build, checkoutOf(repository, checkouts)),
  }));
  const large = LARGE_PROJECTS.map((project) => largeProject(project, checkouts));
  const groups = new Map(Object.entries({ repositories, large }));
  const all = [{ name: 'services', check: checkServices }, ...repositories, ...large];
  const selected = names.flatMap((name) => {
    const found = groups.get(name) ?? all.find((project) => project.name === name);
    if (!found) throw new Error(`There is no project "${name}".`);
    return found;
  });
  return names.length === 0 ? all : [...new Set(selected)];
}

/** Checks the projects in turn, with progress. Those that fail are printed, and left out of the result. */
async function checkEach<P extends { readonly name: string }, T>(
  projects: readonly P[],
  check: (project: P) => Promise<T>,
): Promise<T[]> {
  const results: T[] = [];
  const failures: string[] = [];
  for (const [index, project] of projects.entries()) {
    console.error(`[${index + 1}/${projects.length}] ${project.name}`);
    try {
      results.push(await check(project));
    } catch (error) {
      failures.push(`${project.name}: ${messageOf(error)}`);
    }
  }
  if (failures.length > 0) {
    console.log(`## Not checked: ${failures.length} of ${projects.length}\n\n${codeBlock('text', failures)}`);
    process.exitCode = 1;
  }
  return results;
}

async function printDifferences(
  projects: readonly Project[],
  oldBuild: string,
  newBuild: string,
): Promise<void> {
  const comparisons = await checkEach(projects, async ({ name, check }): Promise<Comparison> => {
    const [before, after] = await Promise.all([check(oldBuild), check(newBuild)]);
    return { name, before, after };
  });
  if (comparisons.length > 0) console.log(differencesText(comparisons));
}

async function printAccuracy(
  projects: readonly Project[],
  checkouts: string | undefined,
  triesSlips: boolean,
): Promise<void> {
  const large = LARGE_PROJECTS.filter(({ name }) => projects.some((project) => project.name === name));
  const others = projects.filter(({ name }) => !large.some((project) => project.name === name));
  const runs = new Map(
    await checkEach(others, async ({ name, check }) => [name, await check(root)] as const),
  );
  const services = runs.get('services');
  const repositories = REPOSITORIES.flatMap((repository) => {
    const run = runs.get(repository.name);
    return run ? { ...repository, ...run } : [];
  });
  if (services) console.log(serviceAccuracy(VARIANTS, services));
  if (repositories.length > 0) console.log(repositoryAccuracy(repositories));
  const largeRuns = await checkEach(large, (project) =>
    measureLargeProject(root, project, checkouts, triesSlips),
  );
  if (largeRuns.length > 0) console.log(largeProjectFigures(largeRuns));
}

try {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      against: { type: 'string' },
      stub: { type: 'string' },
      checkouts: { type: 'string' },
      'plant-mistakes': { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h' },
    },
  });
  const { against, stub, checkouts, 'plant-mistakes': plantsMistakes } = values;
  if (against !== undefined && stub !== undefined) throw new Error('--stub does not work with --against.');
  const projects = selectProjects(positionals, checkouts);
  const compared = plantsMistakes ? withPlantedMistakes(projects, checkouts) : projects;
  if (values.help) {
    console.log(HELP);
  } else if (against !== undefined) {
    await printDifferences(compared, buildOf(against), root);
  } else if (stub !== undefined) {
    await withStubbedBuild(stub, (build) => printDifferences(compared, root, build));
  } else {
    await printAccuracy(projects, checkouts, plantsMistakes);
  }
} catch (error) {
  console.error(`compare: ${messageOf(error)}\nTry: npm run compare -- --help`);
  process.exitCode = 2;
}

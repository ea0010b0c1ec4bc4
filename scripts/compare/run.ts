// `npm run compare`.

import { statSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { buildOf, CACHE } from '../revisions.js';
import { root } from '../root.js';
import { repositoryAccuracy, serviceAccuracy } from './accuracy.js';
import { codeBlock } from './code-block.js';
import { differencesText, type Comparison } from './differences.js';
import { checkoutOf } from './repositories.js';
import REPOSITORIES from './repositories.json' with { type: 'json' };
import { runCheck, type CheckRun } from './run-check.js';
import { checkServices, VARIANTS } from './services.js';

const HELP = `Usage: npm run compare -- [options] [services] [repositories] [OWNER/NAME...]

Runs the working tree's \`check\`, and prints its accuracy as Markdown. By default it checks:

  services       the model-written services of tests/fixtures/services; needs no network
  repositories   the public repositories of scripts/compare/repositories.json, of which
                 OWNER/NAME selects one. Nothing of theirs is installed or run

Options:
      --against REVISION   build that revision too, and print the reports, notes and fixes
                           that differ; also accepts the folder of a built checkout
      --checkouts FOLDER   take the repositories from FOLDER/OWNER+NAME instead of cloning
  -h, --help               show this help

Clones and builds are kept in ${CACHE}.

Exit codes:
  0  everything was checked, with or without differences
  1  a project could not be fetched or checked; the output names it
  2  invalid usage, or the revision could not be built`;

interface Project {
  readonly name: string;
  readonly check: (build: string) => Promise<CheckRun>;
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

function selectProjects(names: readonly string[], checkouts: string | undefined): Project[] {
  if (checkouts !== undefined && !statSync(checkouts, { throwIfNoEntry: false })?.isDirectory()) {
    throw new Error(`--checkouts: "${checkouts}" is not a folder.`);
  }
  const repositories = REPOSITORIES.map((repository): Project => ({
    name: repository.name,
    check: (build) => runCheck(build, checkoutOf(repository, checkouts)),
  }));
  const all = [{ name: 'services', check: checkServices }, ...repositories];
  const selected = names.flatMap((name) => {
    const found = name === 'repositories' ? repositories : all.find((project) => project.name === name);
    if (!found) throw new Error(`There is no project "${name}".`);
    return found;
  });
  return names.length === 0 ? all : [...new Set(selected)];
}

/** Checks the projects in turn, with progress. Those that fail are printed, and left out of the result. */
async function checkEach<T>(
  projects: readonly Project[],
  check: (project: Project) => Promise<T>,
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

async function printDifferences(projects: readonly Project[], oldBuild: string): Promise<void> {
  const comparisons = await checkEach(projects, async ({ name, check }): Promise<Comparison> => {
    const [before, after] = await Promise.all([check(oldBuild), check(root)]);
    return { name, before, after };
  });
  if (comparisons.length > 0) console.log(differencesText(comparisons));
}

async function printAccuracy(projects: readonly Project[]): Promise<void> {
  const runs = new Map(
    await checkEach(projects, async ({ name, check }) => [name, await check(root)] as const),
  );
  const services = runs.get('services');
  const repositories = REPOSITORIES.flatMap((repository) => {
    const run = runs.get(repository.name);
    return run ? { ...repository, ...run } : [];
  });
  if (services) console.log(serviceAccuracy(VARIANTS, services));
  if (repositories.length > 0) console.log(repositoryAccuracy(repositories));
}

try {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      against: { type: 'string' },
      checkouts: { type: 'string' },
      help: { type: 'boolean', short: 'h' },
    },
  });
  const projects = selectProjects(positionals, values.checkouts);
  if (values.help) console.log(HELP);
  else if (values.against === undefined) await printAccuracy(projects);
  else await printDifferences(projects, buildOf(values.against));
} catch (error) {
  console.error(`compare: ${messageOf(error)}\nTry: npm run compare -- --help`);
  process.exitCode = 2;
}

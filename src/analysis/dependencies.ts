/* What the analysis of a dependency alone tells its importers. Each result is computed once, until a file changes. */
import type { Check, Report } from '../checks/check.js';
import { userSite } from '../checks/places.js';
import { holdsTracked } from '../domain/reachability.js';
import type { IrFunction, IrModule } from '../ir/instructions.js';
import { perEpoch } from '../modules/epoch.js';
import { readSource } from '../modules/file-system.js';
import type { Settings } from '../settings.js';
import { runChecks, type Environment, type Run } from './run-checks.js';

interface Results {
  /** Where the file has reports. */
  places?: ReadonlySet<string>;
  /** Whether the function at each offset is inert. */
  readonly inert: Map<number, boolean>;
}

const results = perEpoch(() => new WeakMap<Settings, Results>());

function resultsOf(file: string, { root = '', settings }: Environment): Results {
  const bySettings = results(`${root} ${file}`);
  const known = bySettings.get(settings) ?? { inert: new Map() };
  bySettings.set(settings, known);
  return known;
}

/** The environment of a run that is about a dependency and not about the linted file. */
const alone = ({ settings, cwd, root, parser }: Environment): Environment => ({
  settings,
  cwd,
  root,
  parser,
});

function placeOf({ kind, site }: Report): string {
  const { file, start } = userSite(site).at;
  return `${kind} ${start} ${file}`;
}

/** Whether a report also arises when a dependency is analysed alone. */
export function arisesIn(module: IrModule, report: Report, environment: Environment): boolean {
  const known = resultsOf(module.file, environment);
  known.places ??= new Set(runInProject(module, alone(environment)).reports.map(placeOf));
  return known.places.has(placeOf(report));
}

/** Keeps the reports of a linted text for its importers, if it is the text on disk. */
export function keepReports(
  file: string,
  text: string,
  reports: readonly Report[],
  environment: Environment,
): void {
  if (environment.root !== undefined && !environment.isSkipped && readSource(file) === text)
    resultsOf(file, environment).places ??= new Set(reports.map(placeOf));
}

function findInert(module: IrModule, fn: IrFunction, environment: Environment): boolean {
  let isInvolved = false;
  const watch: Check = ({ m }) => {
    const note = (): void => {
      isInvolved ||= m.coverage.current === fn && !m.isMuted;
      // The answer is known.
      if (isInvolved) m.fuel = 0;
    };
    return {
      operation: note,
      created: note,
      createdConsumer: note,
      exit({ state, value }) {
        if (holdsTracked(m.values, state, [value], 'data')) note();
      },
    };
  };
  // It uses no other verdict, or the result would depend on which file of an import cycle is asked about first.
  const { coverage, limits } = runChecks(
    module,
    { ...alone(environment), isSkipped: (at) => isInvolved || at !== fn.at },
    watch,
  );
  return coverage.entries.has(fn) && limits.length === 0 && !(isInvolved as boolean);
}

/** Whether an exported function, whatever plain data it gets, creates no client, performs no operation and returns only plain data. */
function isInert(module: IrModule, fn: IrFunction, environment: Environment): boolean {
  const { inert } = resultsOf(module.file, environment);
  const verdict = inert.get(fn.at.start) ?? findInert(module, fn, environment);
  inert.set(fn.at.start, verdict);
  return verdict;
}

/** Runs the checks on a module, with what is known of its dependencies. */
export function runInProject(module: IrModule, environment: Environment, further?: Check): Run {
  return runChecks(
    module,
    { ...environment, isInert: (owner, fn) => isInert(owner, fn, environment) },
    further,
  );
}

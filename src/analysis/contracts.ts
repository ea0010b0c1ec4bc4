/* What the analysis of a dependency alone tells its importers. Each result is computed once, until a file changes. */
import type { Check, Report } from '../checks/check.js';
import type { FindingKind } from '../checks/finding-kind.js';
import { userSite } from '../checks/places.js';
import type { Site } from '../domain/sites.js';
import type { IrModule } from '../ir/instructions.js';
import { perEpoch } from '../modules/epoch.js';
import { readSource } from '../modules/file-system.js';
import { loadModule } from '../modules/parse.js';
import type { Project } from '../modules/project.js';
import type { Settings } from '../settings.js';
import { runChecks, type Environment, type Run } from './run-checks.js';
import { wiringOf } from './wiring.js';

/** What a file has settled by itself, in terms that hold for every caller. */
interface Contract {
  /** The offsets of the begins whose transactions it also ends. */
  readonly transactions: ReadonlySet<number>;
  /** The mistakes that it reports, or that one of its own imports does. */
  readonly mistakes: ReadonlySet<string>;
}

interface Results {
  contract?: Contract;
  /** The file's own run is under way, and has led back here through an import cycle. */
  isRunning?: boolean;
}

const results = perEpoch(() => new WeakMap<Settings, Results>());

function resultsOf(file: string, { root = '', settings }: Environment): Results {
  const bySettings = results(`${root} ${file}`);
  const known = bySettings.get(settings) ?? {};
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

const keyOf = (kind: FindingKind, site: Site): string =>
  `${kind} ${userSite(site).at.start} ${userSite(site).at.file}`;

/** A mistake is known by the place of its report. A wrong abort is the same mistake through whichever handler a path comes to it. */
function keysOf({ kind, site, offender, related }: Report): string[] {
  const isAbort = kind === 'abort-after-commit' && offender && related;
  return [keyOf(kind, site), ...(isAbort ? [keyOf(kind, offender) + keyOf(kind, related)] : [])];
}

function contractFrom({ project, operations, reports }: Run): Contract {
  const begins = [...operations.values()].flatMap(({ table, begin }) =>
    table.operation === 'commit' && begin ? userSite(begin).at : [],
  );
  return {
    transactions: new Set(begins.flatMap(({ file, start }) => (file === project.linted.file ? start : []))),
    mistakes: new Set(reports.flatMap(keysOf)),
  };
}

function contractOf(module: IrModule, environment: Environment): Contract | undefined {
  const known = resultsOf(module.file, environment);
  if (known.contract || known.isRunning) return known.contract;
  known.isRunning = true;
  try {
    return (known.contract = contractFrom(runInProject(module, alone(environment))));
  } finally {
    known.isRunning = false;
  }
}

/** Whether a report in another file is also made without the linted one: by its own file, or one through which the calls lead there. */
export function isInherited(report: Report, project: Project, environment: Environment): boolean {
  const site = userSite(report.site);
  const files = site.chain.map(({ at }) => at.file);
  const after = files.slice(files.lastIndexOf(project.linted.file) + 1);
  return [...new Set([site.at.file, ...after.reverse()])].some((file) => {
    const module = project.moduleOf(file);
    const contract = module && module !== project.linted ? contractOf(module, environment) : undefined;
    return keysOf(report).some((key) => contract?.mistakes.has(key));
  });
}

/** Keeps the contract and the IR of a linted text for its importers, if it is the text on disk. */
export function keepContract(run: Run, text: string, environment: Environment): void {
  const { file } = run.project.linted;
  if (environment.assumedClient) return;
  if (environment.root === undefined || environment.isSkipped || readSource(file) !== text) return;
  loadModule(file, environment.parser, run.project.linted);
  resultsOf(file, environment).contract ??= contractFrom(run);
}

/** A file whose client was inferred is run again for the exact one only if it has taken fewer steps than this. */
const MAX_STEPS_TO_REFINE = 10_000;

const hasTransaction = ({ operations }: Run): boolean =>
  [...operations.values()].some(({ table }) => !['create', 'init', 'close'].includes(table.operation));

/** A run that reaches a transaction by itself holds for all callers, which says more than a run with the arguments of one. */
const needsWiring = (run: Run): boolean =>
  !hasTransaction(run) || (run.assumptions.size > 0 && run.budget.spent < MAX_STEPS_TO_REFINE);

/** Runs the checks on a module, with what is known of its dependencies, and if need be with what its importers hand to it. */
export function runInProject(module: IrModule, environment: Environment, extraCheck?: Check): Run {
  const hasContract = (begin: Site, project: Project): boolean => {
    const { file, start } = userSite(begin).at;
    const owner = file === module.file ? undefined : project.moduleOf(file);
    return owner !== undefined && (contractOf(owner, environment)?.transactions.has(start) ?? true);
  };
  const unwired = runChecks(module, { ...environment, hasContract }, extraCheck);
  const wiringFiles = needsWiring(unwired) ? wiringOf(module.file, environment) : [];
  if (wiringFiles.length === 0) return unwired;
  const wired = runChecks(module, { ...environment, hasContract, wiringFiles }, extraCheck);
  wired.budget.spent += unwired.budget.spent;
  const isWorse = wired.limits.length > 0 || wired.assumptions.size > 0 || !hasTransaction(wired);
  if (!hasTransaction(unwired) || !isWorse) return wired;
  // The extra check keeps what it has seen last.
  return extraCheck ? runChecks(module, { ...environment, hasContract }, extraCheck) : unwired;
}

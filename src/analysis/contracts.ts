/* What the analysis of a dependency alone tells its importers. Each result is computed once, until a file changes. */
import { onceByKey, oncePer } from '../cache/memoize.js';
import type { Check, Report } from '../checks/check.js';
import type { FindingKind } from '../checks/finding-kind.js';
import { userSite } from '../checks/places.js';
import { holdsTracked, reachable, sharedAddresses } from '../domain/reachability.js';
import { contains, type Site } from '../domain/sites.js';
import { fieldNameOf, libraryNameOf } from '../domain/values.js';
import type { IrFunction, IrModule } from '../ir/instructions.js';
import { kindOf } from '../kafka/api.js';
import { perEpoch } from '../modules/epoch.js';
import { readSource } from '../modules/file-system.js';
import { usesOfferedName, type InertTest } from '../modules/offered-names.js';
import { loadModule, type Parser } from '../modules/parse.js';
import type { Project } from '../modules/project.js';
import { TRANSACTION_METHODS } from '../modules/relevance.js';
import type { Settings } from '../settings.js';
import { runChecks, type Environment, type Run } from './run-checks.js';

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

/** On an unknown receiver, these may be operations on what a caller passes. Many other things have a `commit`, and its caller must have begun. */
const KAFKA_METHODS = TRANSACTION_METHODS.filter((name) => name !== 'commit');

function findInert(module: IrModule, fn: IrFunction, environment: Environment): boolean {
  let isInvolved = false;
  const watch: Check = ({ m }) => {
    const note = (holds: boolean): void => {
      isInvolved ||= holds && m.coverage.current !== module.main && !m.isMuted;
      // The answer is known.
      if (isInvolved) m.fuel = 0;
    };
    return {
      operation({ operation }) {
        note(operation !== 'close');
      },
      calledUnknown(callee) {
        note(libraryNameOf(callee) === undefined && KAFKA_METHODS.includes(fieldNameOf(callee) ?? ''));
      },
      exit({ state, value }) {
        const stored = [...reachable(m.values, state, sharedAddresses(state), 'local')].map(kindOf);
        note(
          holdsTracked(m.values, state, [value], 'data') ||
            stored.includes('producer') ||
            stored.includes('consumer'),
        );
      },
    };
  };
  // It uses no other verdict, or the result would depend on which file of an import cycle is asked about first.
  const { coverage, limits } = runChecks(
    module,
    { ...alone(environment), isSearch: true, isSkipped: (at) => isInvolved || !contains(fn.at, at) },
    watch,
  );
  const isComplete =
    coverage.entries.has(fn) &&
    limits.length === 0 &&
    [...(coverage.entries.get(fn)?.registers ?? [])].every(({ at }) => contains(fn.at, at));
  return isComplete && !(isInvolved as boolean);
}

/** Whether an exported function, whatever plain data it gets, keeps no client, performs no operation and returns only plain data. */
function isInert(module: IrModule, fn: IrFunction, environment: Environment): boolean {
  const { inert } = resultsOf(module.file, environment);
  try {
    if (!inert.has(fn.at.start)) inert.set(fn.at.start, findInert(module, fn, environment));
  } catch (error) {
    // The analysis of the importer reports code that nests too deeply.
    if (!(error instanceof RangeError)) throw error;
  }
  return inert.get(fn.at.start) === true;
}

/** Runs the checks on a module, with what is known of its dependencies. */
export function runInProject(module: IrModule, environment: Environment, further?: Check): Run {
  const isWhole = (begin: Site, project: Project): boolean => {
    const { file, start } = userSite(begin).at;
    const owner = file === module.file ? undefined : project.moduleOf(file);
    return owner !== undefined && (contractOf(owner, environment)?.transactions.has(start) ?? true);
  };
  return runChecks(module, { ...environment, isWhole }, further);
}

const inertTests = oncePer((settings: Settings) =>
  onceByKey((parser: Parser | undefined) =>
    onceByKey((cwd: string) =>
      onceByKey(
        (root: string): InertTest =>
          (module, fn) =>
            isInert(module, fn, { settings, cwd, root, parser }),
      ),
    ),
  ),
);

/** Whether a text may call a function of its imports that leads to a transaction. */
export const mayUseTransaction = (
  code: string,
  files: readonly string[],
  { settings, cwd, root, parser }: Environment & { readonly root: string },
): boolean =>
  usesOfferedName(code, files, { root, parser, isInert: inertTests(settings)(parser)(cwd)(root) });

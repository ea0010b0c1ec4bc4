/*
 * What the analysis of a dependency alone tells its importers. Each result is computed once, until a file
 * changes.
 */
import { onceByKey, oncePer } from '../../../support/memoize.ts';
import { MAX_STEPS_TO_REFINE } from '../../coverage-limits.ts';
import type { Check, CheckReport } from '../../checks/check.ts';
import type { FindingKind, KindAndDetail } from '../../checks/finding-kind.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import { isOfTransaction } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import type { Value } from '../../domain/values.ts';
import type { IrModule, Location } from '../../ir/instructions.ts';
import { scanFile } from '../../project/file-scan.ts';
import { readSource } from '../../project/file-system.ts';
import { isOwnPath } from '../../project/resolution/packages.ts';
import { loadModule } from '../../project/parse.ts';
import type { Project } from '../../selection/project.ts';
import { rollsBack } from '../../selection/relevance.ts';
import { dependenciesOf, isTransactionFile } from '../../selection/transaction-files.ts';
import {
  isInProject,
  perScope,
  type ProjectScope,
  type AnalysisScope,
  type Subject,
} from '../../selection/scope.ts';
import { withinStack } from '../../../support/syntax/within-stack.ts';
import { reachability } from '../../../support/work-list.ts';
import { demandOf } from '../callers/demand.ts';
import { Publishers } from '../callers/publishers.ts';
import { obligationsIn, type Obligations } from '../callers/obligations.ts';
import type { Footprint } from '../../result.ts';
import { footprintOf } from '../footprint.ts';
import { runChecks, type Environment, type Run } from './run-checks.ts';
import { routerTestIn, wiringOf } from './wiring-runs.ts';

/** A mistake in the settings of a producer, without the sites of the run that has found it. */
export type SettingMistake = KindAndDetail<'invalid-producer'> &
  Pick<CheckReport, 'client' | 'quoted'> & { readonly at: Pick<Location, 'file' | 'start' | 'end'> };

/** The summary of a file's own analysis. It holds for every caller. */
interface Contract {
  readonly hasTransaction: boolean;
  /** Whether it is analysed without the values that its importers pass. */
  readonly isSelfContained: boolean;
  /** What it leaves to its callers. */
  readonly obligations: Obligations;
  /** The offsets of its calls that begin a transaction, perhaps through an adapter, which it also ends. */
  readonly transactions: ReadonlySet<number>;
  /** The mistakes that it reports, or that one of its own imports does. */
  readonly mistakes: ReadonlySet<string>;
  /** The offsets at which it creates a producer from settings that only its callers know. */
  readonly unknownSettings: ReadonlySet<number>;
  readonly settingMistakes: readonly SettingMistake[];
}

interface Results {
  contract?: Contract;
  /** The run that has given the contract, until the file's own lint takes it. */
  run?: Run | undefined;
  /** What that run has reached. It outlives the run, for the notes on the files that this one imports. */
  footprint?: Footprint | undefined;
  /** The file's own run is under way, and has led back here through an import cycle. */
  isRunning?: boolean;
}

const resultsIn = perScope(() => onceByKey<string, Results>(() => ({})));

/**
 * How often a contract was asked for during its own run. A run that meets such a cycle depends on where the
 * cycle was entered.
 */
let cycles = 0;

const placeKeyOf = (kind: FindingKind, site: Site): string =>
  `${kind} ${userSite(site).at.start} ${userSite(site).at.file}`;

/**
 * The keys that identify a mistake in the runs of all files. One is the place of its report. An abort after a
 * commit also gets the places of those two calls, because it may be reported at different handlers.
 */
function mistakeKeysOf({ kind, site, offender, related }: CheckReport): string[] {
  const isAbort = kind === 'abort-after-commit' && offender && related;
  return [
    placeKeyOf(kind, site),
    ...(isAbort ? [placeKeyOf(kind, offender) + placeKeyOf(kind, related)] : []),
  ];
}

function contractFrom(run: Run): Contract {
  const { project, operations, reports } = run;
  const begins = [...operations.values()]
    .filter(({ table }) => table.operation === 'commit')
    .flatMap(
      ({ begin }) => begin?.chain.findLast(({ at }) => at.file === project.linted.file)?.at.start ?? [],
    );
  return {
    hasTransaction: hasTransaction(run),
    isSelfContained: run.wiringFiles.length === 0 && !needsWiring(run),
    obligations: obligationsIn(run),
    transactions: new Set(begins),
    mistakes: new Set(reports.flatMap(mistakeKeysOf)),
    unknownSettings: new Set(Array.from(run.unknownSettings.keys(), ({ start }) => start)),
    settingMistakes: reports.flatMap(({ kind, detail, client, quoted = {}, site: { at } }) =>
      kind === 'invalid-producer'
        ? { kind, detail, client, quoted, at: { file: at.file, start: at.start, end: at.end } }
        : [],
    ),
  };
}

/** Undefined if imports are not followed, or if an import cycle has led back to the module's own run. */
export function contractOf(
  module: IrModule,
  { settings, cwd, root, parser }: AnalysisScope,
): Contract | undefined {
  if (root === undefined) return undefined;
  const scope = { settings, cwd, root, parser };
  const known = resultsIn(scope)(module.file);
  if (known.isRunning) cycles++;
  if (known.contract || known.isRunning) return known.contract;
  known.isRunning = true;
  try {
    const cyclesBefore = cycles;
    const run = runInProject(module, readSource(module.file) ?? '', scope);
    const hasMetCycle = cycles !== cyclesBefore;
    if (!hasMetCycle) known.run = run;
    return (known.contract = contractFrom(run));
  } finally {
    known.isRunning = false;
  }
}

/**
 * Whether a file has a Kafka transaction. Its text must suggest one, and its own analysis must confirm that.
 * A file that is installed or cannot be analysed needs no confirmation. Nor does one that reads like Kafka
 * and not like a database: it may get its producer from another package, which its analysis does not see.
 */
function hasKafkaTransaction(file: string, scope: ProjectScope): boolean {
  if (!isTransactionFile(file, scope.root)) return false;
  if (!isOwnPath(file, scope.root)) return true;
  const module = loadModule(file, scope.parser);
  if (!module || (scanFile(file).spelling.isKafkaLike && !rollsBack(module))) return true;
  return withinStack(() => contractOf(module, scope)?.hasTransaction) ?? true;
}

export const publishersIn = perScope(
  (scope): Publishers =>
    new Publishers(scope, {
      hasTransaction: (file) => hasKafkaTransaction(file, scope),
      hasUnknownSettings: (module) =>
        withinStack(() => contractOf(module, scope))?.unknownSettings.size !== 0,
      obligationsOf: (module, isSkipped) =>
        withinStack(() =>
          isSkipped
            ? obligationsIn(runWithContracts(module, { ...scope, isSkipped }))
            : contractOf(module, scope)?.obligations,
        ),
    }),
);

/** The mistakes in a producer's settings that a module reveals, if only through a harmless call. */
export const settingMistakesIn = perScope((scope) =>
  oncePer((module: IrModule): readonly SettingMistake[] => {
    const text = readSource(module.file) ?? '';
    const demand = demandOf({ file: module.file, text, lower: () => module }, publishersIn(scope));
    const contract = demand?.isNeeded
      ? contractFrom(runInProject(module, text, { ...scope, isSkipped: () => false }))
      : contractOf(module, scope);
    return contract?.settingMistakes ?? [];
  }),
);

/** Whether no function of a file can break what its publishers leave to their callers. */
export function isHarmlessCaller(subject: Subject, scope: ProjectScope): boolean {
  const demand = demandOf(subject, publishersIn(scope));
  return demand?.isNeeded !== undefined && demand.hazards.length === 0;
}

/**
 * The importers whose arguments can change the findings of a saved file; undefined if those of any importer
 * can. A publisher with its own producer needs no search, since importers can only pass it settings.
 */
export function injectorsOf(subject: Subject, scope: ProjectScope): string[] | undefined {
  const module = isTransactionFile(subject.file, scope.root) ? subject.lower() : undefined;
  const contract = module && withinStack(() => contractOf(module, scope));
  if (!contract?.isSelfContained) return wiringOf(subject, scope);
  return contract.unknownSettings.size > 0 ? undefined : [];
}

/** A test of whether a file has a Kafka transaction, or depends on one that has. */
export const reachesKafkaTransaction = perScope((scope) =>
  reachability(
    (file: string) => dependenciesOf(file, scope.root),
    (file) => hasKafkaTransaction(file, scope),
  ),
);

/**
 * Whether a report in another file is also made without the linted one: by its own file, or one through which
 * the calls lead there.
 */
export function isInherited(report: CheckReport, project: Project, environment: Environment): boolean {
  const site = userSite(report.site);
  const files = site.chain.map(({ at }) => at.file);
  const calledFiles = files.slice(files.lastIndexOf(project.linted.file) + 1);
  return [...new Set([site.at.file, ...calledFiles.reverse()])].some((file) => {
    const module = project.isInstalled(file) ? undefined : project.moduleOf(file);
    const contract = module && module !== project.linted ? contractOf(module, environment) : undefined;
    return mistakeKeysOf(report).some((key) => contract?.mistakes.has(key));
  });
}

const haveSameLocations = ({ locations }: IrModule, { locations: others }: IrModule): boolean =>
  // Parsers disagree on where the program starts.
  locations.length === others.length &&
  locations.every(({ start }, index) => index === 0 || start === others[index]?.start);

/**
 * The run of a linted text. If that is the text on disk, one run serves both its lint and its importers. The
 * run's module may then be another object than `module`, lowered earlier from the same text.
 */
export function sharedRun(module: IrModule, text: string, environment: Environment): Run {
  const { timelines } = environment;
  const isShared =
    !environment.isSkipped &&
    !environment.wiringFiles &&
    isInProject(environment) &&
    readSource(module.file) === text;
  if (!isShared) return runInProject(module, text, environment);

  const known = resultsIn(environment)(module.file);
  // Caches the module, so that its importers need not parse it again.
  loadModule(module.file, environment.parser, module);
  const isReusable = (earlier: Run): boolean => {
    // The map shows harmless callers too, which a run with a demand has skipped.
    if (timelines && earlier.demand?.isNeeded) return false;
    return haveSameLocations(earlier.project.linted, module);
  };
  const run = known.run && isReusable(known.run) ? known.run : runInProject(module, text, environment);

  known.run = undefined;
  known.contract ??= contractFrom(run);
  if (!timelines) known.footprint ??= footprintOf(run);
  return run;
}

/**
 * What the run of a saved file reaches; undefined if it cannot be analysed. Its own lint takes the same run.
 */
export function savedFootprintOf(
  file: string,
  { settings, cwd, root, parser }: ProjectScope,
): Footprint | undefined {
  const scope = { settings, cwd, root, parser };
  const known = resultsIn(scope)(file);
  const module = known.footprint ? undefined : loadModule(file, parser);
  if (!module) return known.footprint;
  return (known.footprint = withinStack(() => {
    contractOf(module, scope);
    return footprintOf(known.run ?? runInProject(module, readSource(file) ?? '', scope));
  }));
}

const hasTransaction = ({ operations }: Run): boolean => [...operations.values()].some(isOfTransaction);

/**
 * Whether the client of some transaction is known from its origin. On another path it may be inferred, as for
 * an earlier entry of a `Map`.
 */
function hasIdentifiedTransaction({ operations, assumptions }: Run): boolean {
  const inferred = new Set([...assumptions.values()].map((shape) => 'client' in shape && shape.client));
  return [...operations.values()].some((call) => isOfTransaction(call) && !inferred.has(call.table.client));
}

const isGlobal = (value: Value | undefined): boolean =>
  value?.kind === 'term' && (value.op === 'typed' ? isGlobal(value.args[0]) : value.op === 'global');

/** No importer passes a producer that is a global variable. */
const hasOnlyGlobalProducers = ({ operations }: Run): boolean =>
  [...operations.values()].every(({ producer }) => isGlobal(producer));

/** Whether a module has only inferred its client, and an importer may pass it its producer. */
export const mayBePassedProducer = (run: Run): boolean =>
  run.assumptions.size > 0 && !hasOnlyGlobalProducers(run);

/**
 * Whether to run a module again with the values that its importers pass: if it has reached no transaction, or
 * has only inferred its client, is cheap to run again and may be passed its producer. Otherwise the first run
 * is better, because it holds for all callers.
 */
const needsWiring = (run: Run): boolean =>
  !hasTransaction(run) || (mayBePassedProducer(run) && run.budget.spent < MAX_STEPS_TO_REFINE);

/** Runs the checks on a module, with what is known of its dependencies. */
export function runWithContracts(module: IrModule, environment: Environment, extraCheck?: Check): Run {
  /** Whether an imported file on the way to a begin checks that transaction itself. */
  const hasContract = (begin: Site, project: Project): boolean => {
    const calls = begin.chain.map(({ at }) => at);
    return calls
      .slice(calls.findLastIndex(({ file }) => file === module.file) + 1)
      .reverse()
      .some(({ file, start }) => {
        // An installed file is never analysed alone, since nothing in it is reported.
        if (project.isInstalled(file)) return true;
        const owner = project.moduleOf(file);
        // The contract is undefined while an import cycle is being analysed. The answer is then yes.
        return owner !== undefined && (contractOf(owner, environment)?.transactions.has(start) ?? true);
      });
  };
  const mayAffectOtherRoutes = (file: string): boolean =>
    !isInProject(environment) || routerTestIn(environment)(file);
  return runChecks(module, { ...environment, hasContract, mayAffectOtherRoutes }, extraCheck);
}

/**
 * Like {@link runWithContracts}. If that run needs the values that its importers pass, the module runs again
 * with them, unless the environment names the wiring files already.
 */
export function runInProject(module: IrModule, text: string, given: Environment): Run {
  const subject = { file: module.file, text, lower: () => module };
  // The map shows harmless callers too, and a fix is verified on a function that it may have made harmless.
  const isFiltered = !given.timelines && !given.isSkipped && isInProject(given);
  const environment = { ...given, demand: isFiltered ? demandOf(subject, publishersIn(given)) : undefined };
  const first = runWithContracts(module, environment);
  if (environment.wiringFiles || !isInProject(environment) || !needsWiring(first)) return first;

  const wiringFiles = wiringOf(subject, environment);
  if (wiringFiles.length === 0) return first;
  const wired = runWithContracts(module, { ...environment, wiringFiles });
  wired.budget.spent += first.budget.spent;
  const isWorse = wired.ledger.limits.length > 0 || !hasIdentifiedTransaction(wired);
  return hasTransaction(first) && isWorse ? first : wired;
}

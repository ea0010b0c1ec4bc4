/* Lists what the limits have left out of a file's analysis, for the notes of `check`. */
import { MAX_STEPS_TO_REFINE } from '../../coverage-limits.ts';
import { encloses } from '../../domain/sites.ts';
import type { Location } from '../../ir/instructions.ts';
import type { Omission } from '../../result.ts';
import { isBeyondSearchLimit } from '../../selection/injection/search-limit.ts';
import { wiringFilesOf, type Injection } from '../../selection/injection/wiring-files.ts';
import { isInProject, type AnalysisScope, type ProjectScope, type Subject } from '../../selection/scope.ts';
import { mayBePassedProducer, savedFootprintOf } from '../runs/contracts.ts';
import type { Run } from '../runs/run-checks.ts';
import { handoversIn } from '../runs/wiring-runs.ts';

/** The calls with which other files pass dependencies to a file. */
const injectionsInto = (subject: Subject, scope: ProjectScope): Injection[] =>
  wiringFilesOf(subject, scope)
    .filter((other) => !isBeyondSearchLimit(other, scope.root))
    .flatMap((other) => handoversIn(scope)(other)?.injections ?? [])
    .filter(({ callee }) => callee.file === subject.file);

/**
 * The calls that pass a publisher in an argument or a field with which the function was never checked. A
 * limit applies to the number of calls that are checked. If it leaves out the third, that is listed for its
 * `audit`:
 *
 *   new Job({ bus }); new Job({ bus: other }); new Job({ bus, audit });
 */
function dependencyOmissions({ handovers }: Run, subject: Subject, scope: ProjectScope): Omission[] {
  const keysOf = ({ callee, keys }: Injection): string[] => keys.map((key) => `${callee.start} ${key}`);
  const entries = handovers.injections.filter(({ isEntry, keys }) => isEntry && keys.length > 0);
  const checked = new Set(entries.flatMap(keysOf));
  const unchecked = injectionsInto(subject, scope).filter(
    (injection) =>
      entries.some(({ callee }) => callee.start === injection.callee.start) &&
      keysOf(injection).some((key) => !checked.has(key)),
  );
  return unchecked.map(({ callee, call }) => ({ kind: 'dependencies', at: callee, call }));
}

/** The injection that might have identified a client, if the file was too costly to be run again with it. */
function clientOmissions(run: Run, subject: Subject, scope: ProjectScope): Omission[] {
  const isInferredHere = [...run.assumptions.keys()].some(({ file }) => file === subject.file);
  if (!isInferredHere || !mayBePassedProducer(run) || run.budget.spent < MAX_STEPS_TO_REFINE) return [];
  // After `new Pump(producer).start()`, the importer's own run checks the transaction with the exact client.
  const isCheckedByCaller = ({ call }: Injection): boolean =>
    savedFootprintOf(call.file, scope)?.begins.some(({ at }) => at.file === subject.file) === true;
  const injections = injectionsInto(subject, scope);
  const [first] = injections.some(isCheckedByCaller) ? [] : injections;
  return first ? [{ kind: 'client', at: first.callee, call: first.call }] : [];
}

function recordedOmissions({ ledger, reports }: Run): Omission[] {
  // If it is unknown whether `app.use(onError)` gets a route's errors, it is assumed to. That can only hide a
  // report, so a route that is reported anyway needs no note.
  const isReported = (entry: Location): boolean =>
    reports.some(
      ({ kind, site }) => kind === 'defunct-reuse' && site.chain.some(({ at }) => encloses(entry, at)),
    );
  return ledger.omissions.filter(({ at, kind }) => kind !== 'error-handlers' || !isReported(at));
}

export function omissionsOf(run: Run, subject: Subject, scope: AnalysisScope): Omission[] {
  // These are not in the ledger: finding them takes a search of the importers, which only `check` needs.
  const omittedInjections = run.wiringFiles.length > 0 ? dependencyOmissions : clientOmissions;
  return [...recordedOmissions(run), ...(isInProject(scope) ? omittedInjections(run, subject, scope) : [])];
}

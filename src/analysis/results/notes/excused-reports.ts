/*
 * Withdraws the reports that hold for a file alone, but not for the way in which its importers call it. Each
 * function below decides about one kind of report. The importers are analysed only if there is such a report.
 */
import { profileOf } from '../../../clients/index.ts';
import { lazy } from '../../../support/memoize.ts';
import type { CheckReport } from '../../checks/check.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { isOnlyCalledIn } from '../../ir/uses.ts';
import { isInPublishedPackage, workspaceImportersOf } from '../../project/package-index.ts';
import { loadModule } from '../../project/parse.ts';
import type { FailureSummary, Footprint } from '../../result.ts';
import { commitLinesOf } from '../findings/commits.ts';
import { asksForRecovery, footprintOf } from '../footprint.ts';
import { lineKeyOf } from '../line-key.ts';
import type { Run } from '../runs/run-checks.ts';
import { callerFailuresIn, type CallerFailures } from './caller-failures.ts';
import { nearestImportersOf, type ExaminedFile, type Importers } from './importers.ts';
import { savedKeyOf } from './saved-lines.ts';

interface Context {
  readonly run: Run;
  readonly linted: ExaminedFile;
  readonly importers: () => Importers;
}

/** A line as the importers know it. They are analysed with the saved file, and not an editor's text. */
const savedLineAt = (site: Site, { linted }: Context): string | undefined =>
  savedKeyOf(linted, lineKeyOf(userSite(site).at));

const savedCommitsOf = (report: CheckReport, { run, linted }: Context): string[] =>
  commitLinesOf(report, run).flatMap((commit) => savedKeyOf(linted, commit) ?? []);

/** What the importers do when the call of a report fails, or the commit of its transaction. */
function failuresAfter(report: CheckReport, context: Context): CallerFailures {
  const calls = [savedLineAt(report.call, context), ...savedCommitsOf(report, context)];
  return callerFailuresIn(context.importers().footprints, ({ call }) => calls.includes(lineKeyOf(call)));
}

/** A route or a consumer's handler is called by its framework, and not by an importer. */
const isCalledByFramework = ({ call }: CheckReport, { run }: Context): boolean =>
  run.repeated.has(entrySiteOf(call));

/** A published package has callers that the project does not show. */
const mayHaveOutsideCallers = ({ linted: { file, root } }: Context): boolean =>
  root === undefined || isInPublishedPackage(file, root);

/**
 * Whether a handler only returns a status, and the importers recover because of it:
 *
 *   catch (error) { if (isFenced(error)) throw error; return false; } // publish.js
 *   if (!(await publish(record))) process.exit(1);                    // main.js
 *
 * All outermost callers must recover: a script that exits does not excuse a service that ignores the status.
 *
 * The importers also decide about a handler that only aborts, if a successful abort shows that the producer
 * works, and about one that drops the abort's error. That does not apply to a route or a consumer's handler,
 * or to a loop that drops records.
 *
 *   catch (error) { await tx.abort(); }  // sync.js
 *   sync().catch(() => process.exit(1)); // main.js exits if the abort fails
 */
function isSwallowingExcused(report: CheckReport, context: Context): boolean {
  const { kind, detail, origin, client, dropsInLoop, site } = report;
  if (kind !== 'swallowed') return false;
  const returnsStatus = detail === 'status';
  const isUsable =
    origin?.followsAbort === true && profileOf(client).behaviour.abortProves.includes('usable');
  const isLeftToCallers =
    returnsStatus ||
    ((isUsable || detail === 'abort' || detail === 'bare-abort') &&
      !dropsInLoop &&
      !isCalledByFramework(report, context));
  if (!isLeftToCallers) return false;

  const { exist, isComplete } = context.importers();
  const handler = savedLineAt(site, context);
  // If the importers cannot be judged, any of them may heed the status.
  if (!isComplete || handler === undefined) return exist && returnsStatus;

  const { failures, outermostFiles } = failuresAfter(report, context);
  // An importer's run executes the same handler, and reports it unless the importer recovers.
  const reportsHandler = ({ reports }: Footprint): boolean =>
    reports.some((other) => asksForRecovery(other) && other.at === handler);
  // A route that keeps the producer, and at most turns the status into its response.
  const onlyResponds = (failure: FailureSummary): boolean =>
    failures.includes(failure) && failure.keeping?.hasNoCallerToAct === true && !failure.keeping.reaction;
  const isIgnored = outermostFiles.some(
    (footprint) => reportsHandler(footprint) || (returnsStatus && footprint.failures.some(onlyResponds)),
  );
  return outermostFiles.length > 0 && !isIgnored;
}

/** Whether each importer calls a function, and none passes it on, as in `subscribe('orders', publish)`. */
function isOnlyCalledByImporters({ entry, hasUnknownCallers }: FailureSummary, context: Context): boolean {
  const { file, root, parser } = context.linted;
  if (!hasUnknownCallers || root === undefined || mayHaveOutsideCallers(context)) return false;
  const owner = entry.file === file ? context.run.project.linted : loadModule(entry.file, parser);
  const name = owner?.functions.find(({ at }) => at.start === entry.start && at.end === entry.end)?.name;
  if (name === undefined) return false;
  return workspaceImportersOf(entry.file, root).every((importer) => {
    const module = loadModule(importer, parser);
    return module !== undefined && isOnlyCalledIn(module, name);
  });
}

/**
 * Whether an error leaves a transaction open, and every caller then exits or closes the producer. Either
 * ends the transaction:
 *
 *   await begin(); producer.produce(…); await commit(); // publish.js
 *   publish(records).catch(() => process.exit(1));      // main.js
 */
function isTransactionEnded(report: CheckReport, context: Context): boolean {
  if (report.kind !== 'left-open' || report.detail !== 'throws') return false;
  const { footprints, isComplete } = context.importers();
  if (!isComplete) return false;

  const isOfTransaction = (commits: readonly string[]) => (failure: FailureSummary) =>
    failure.commits.some((commit) => commits.includes(commit));
  const { failures, outermost } = callerFailuresIn(
    footprints,
    isOfTransaction(savedCommitsOf(report, context)),
  );
  if (outermost.length === 0 || outermost.some(({ isLeftOpen }) => isLeftOpen)) return false;

  // The other entry points, in this file too, must recover themselves, unless only those importers call them.
  const own = footprintOf(context.run).failures.filter(isOfTransaction(commitLinesOf(report, context.run)));
  return [...own, ...failures].every(
    (failure) => !failure.isLeftOpen || !failure.keeping || isOnlyCalledByImporters(failure, context),
  );
}

/**
 * Whether an abort follows a commit that may have succeeded, and every caller recovers if that abort fails:
 *
 *   catch (error) { await tx.abort(); throw error; } // relay.js
 *   relay().catch(() => process.exit(1));            // main.js
 *
 * An importer's run executes the same abort, and reports it unless the importer recovers.
 */
function isFailedAbortHandled(report: CheckReport, context: Context): boolean {
  if (report.kind !== 'abort-after-commit' || report.detail !== 'doubt') return false;
  if (isCalledByFramework(report, context) || mayHaveOutsideCallers(context)) return false;
  if (!context.importers().isComplete) return false;

  const commits = savedCommitsOf(report, context);
  const { outermostFiles } = failuresAfter(report, context);
  const isReportedThere = outermostFiles
    .flatMap(({ reports }) => reports)
    .some((other) => other.kind === report.kind && other.commits.some((commit) => commits.includes(commit)));
  // A dropped call in an endless loop has no outcome. The missing `await` is reported in its place.
  const isDropped = context
    .importers()
    .footprints.flatMap(({ reports }) => reports)
    .some((other) => other.kind === 'floating' && other.commits.some((commit) => commits.includes(commit)));
  return (outermostFiles.length > 0 || isDropped) && !isReportedThere;
}

/**
 * Whether an exported function keeps the producer that it has closed, but every caller then stops or has the
 * producer replaced:
 *
 *   catch (error) { await producer.disconnect(); throw error; } // publish.js
 *   publish(records).catch(() => process.exit(1));              // main.js
 */
function isClosedProducerUnused(report: CheckReport, context: Context): boolean {
  const isInSecondCall = entrySiteOf(report.site) !== entrySiteOf(report.call);
  if (report.kind !== 'defunct-reuse' || !isInSecondCall || isCalledByFramework(report, context)) {
    return false;
  }
  const { outermost } = failuresAfter(report, context);
  return (
    context.importers().isComplete &&
    outermost.length > 0 &&
    !outermost.some(({ staysClosed }) => staysClosed)
  );
}

/**
 * Whether an exported function stays blocked after a failure, but no importer is seen to call it again. This
 * importer does, so the report stays:
 *
 *   return (tail = tail.then(() => transact(record)));       // publisher.js
 *   app.post('/orders', (request) => publish(request.body)); // server.js
 */
function lacksSecondCaller({ needsImporter, site }: CheckReport, context: Context): boolean {
  if (!needsImporter) return false;
  const blocker = savedLineAt(site, context);
  if (blocker === undefined) return false; // the importers know nothing about a line with an unsaved edit
  return !context
    .importers()
    .footprints.flatMap(({ reports }) => reports)
    .some(({ kind, at }) => kind === 'blocked' && at === blocker);
}

/**
 * Whether an importer gets an error for the handler that this file only gets a warning for:
 *
 *   export const ship = (row) => publish(row).catch(console.error); // publisher.js
 *   await ship(row); await markSent(row);                           // relay.js
 */
function isReportedByImporter(report: CheckReport, context: Context): boolean {
  if (report.kind !== 'ignored-failure' || isCalledByFramework(report, context)) return false;
  const handler = savedLineAt(report.site, context);
  return context
    .importers()
    .footprints.flatMap(({ reports }) => reports)
    .some(({ kind, at }) => kind === 'receipt' && at === handler);
}

export function withoutExcusedReports(run: Run, linted: ExaminedFile): Run {
  const context = { run, linted, importers: lazy(() => nearestImportersOf(linted, new Map())) };
  const swallowing = run.reports.filter((report) => isSwallowingExcused(report, context));
  const blocking = run.reports.filter((report) => lacksSecondCaller(report, context));
  const isExcused = (report: CheckReport): boolean =>
    swallowing.includes(report) ||
    isReportedByImporter(report, context) ||
    isTransactionEnded(report, context) ||
    isFailedAbortHandled(report, context) ||
    isClosedProducerUnused(report, context) ||
    (blocking.includes(report) && context.importers().isComplete);
  const reports = run.reports.filter((report) => !isExcused(report));
  if (reports.length === run.reports.length && blocking.length === 0) return run;

  // Importers that were not all analysed are only assumed to heed a status, and to call a blocked function
  // again, so `check` gives a note.
  const unjudged = context.importers().isComplete ? [] : [...swallowing, ...blocking];
  const places = unjudged.map(({ site }) => userSite(site).at);
  return { ...run, reports, ledger: run.ledger.withOmissions('importers', places) };
}

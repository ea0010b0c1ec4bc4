/*
 * Withdraws the report on a transaction that an error leaves open, if every caller then exits or replaces the
 * producer. Either ends the transaction:
 *
 *   await begin(); producer.produce(…); await commit(); // publish.js
 *   publish(records).catch(() => process.exit(1));      // main.js
 */
import type { CheckReport } from '../../checks/check.ts';
import { readSource } from '../../project/file-system.ts';
import { isInPublishedPackage, workspaceImportersOf } from '../../project/package-index.ts';
import type { FailureFate } from '../../result.ts';
import { commitLinesOf } from '../findings/commits.ts';
import { footprintOf } from '../footprint.ts';
import { lineKeyOf } from '../line-key.ts';
import type { Run } from '../runs/run-checks.ts';
import { nearestImportersOf, type ExaminedFile } from './importers.ts';
import { savedKeyOf } from './saved-lines.ts';

const isLeftOpen = ({ kind, detail }: CheckReport): boolean => kind === 'left-open' && detail === 'throws';

/** The list of names in `import { publish } from` and `const { publish } = require`. */
const IMPORTED_NAMES = /\{[^{}]*\}\s*(?:from|=\s*require)/g;

/** Whether each importer calls a function, and none passes it on, as in `subscribe('orders', publish)`. */
function isOnlyCalled(name: string, { file, root }: ExaminedFile): boolean {
  // A published package has callers that cannot be seen. Only a plain name is safe in the pattern below.
  if (root === undefined || !/^\w+$/.test(name) || isInPublishedPackage(file, root)) return false;
  return workspaceImportersOf(file, root).every((importer) => {
    const code = readSource(importer)?.replace(IMPORTED_NAMES, '') ?? '';
    // The look-ahead allows `publish(`, and the paths `'./publish'` and `'./publish.js'`.
    const mentionWithoutCall = new RegExp(`\\b${name}\\b(?![('".])`);
    return code.includes(`${name}(`) && !mentionWithoutCall.test(code);
  });
}

export function withoutTransactionsEndedByCallers(run: Run, linted: ExaminedFile): Run {
  if (!run.reports.some(isLeftOpen)) return run;
  const { footprints, isComplete } = nearestImportersOf(linted, new Map());
  const imported = footprints.flatMap(({ failures }) => failures);
  const { functions } = run.project.linted;
  const nameOf = ({ entry }: FailureFate): string => functions.find(({ at }) => at === entry)?.name ?? '';

  function isEndedByCallers(report: CheckReport): boolean {
    const commits = commitLinesOf(report, run);
    const saved = commits.map((commit) => savedKeyOf(linted, commit));
    const inFile = footprintOf(run).failures.filter((failure) =>
      failure.commits.some((key) => commits.includes(key)),
    );
    const inCallers = imported.filter((failure) => failure.commits.some((key) => saved.includes(key)));
    if (inCallers.length === 0 || !inCallers.every((failure) => failure.isEnded)) return false;

    // Other errors, such as the application's own, may still leave the transaction open. Only the outermost
    // callers decide that, since they may end what an inner one leaves open.
    const isOutermost = ({ entry }: FailureFate): boolean =>
      !inCallers.some(({ executed }) => executed.includes(lineKeyOf(entry)));
    if (inCallers.some((failure) => failure.isLeftOpen && isOutermost(failure))) return false;

    const isLeftToImporters = (failure: FailureFate): boolean =>
      failure.hasUnknownCallers && isOnlyCalled(nameOf(failure), linted);
    return inFile.every((failure) => failure.isEnded || isLeftToImporters(failure));
  }

  const isWithdrawn = (report: CheckReport): boolean =>
    isComplete && isLeftOpen(report) && isEndedByCallers(report);
  return { ...run, reports: run.reports.filter((report) => !isWithdrawn(report)) };
}

import { counted } from '../../terminal/counted.ts';
import { UNKNOWN_CLIENT_ID } from '../coverage.ts';
import {
  KEPT_PRODUCER_NOTE,
  UNCHECKED,
  unsafeFixOf,
  type CheckResult,
  type FileCoverage,
  type Report,
} from '../result.ts';

export const countOf = (reports: readonly Report[], severity: Report['severity']): number =>
  reports.filter((report) => report.severity === severity).length;

export const uncheckedIn = ({ notes }: CheckResult): number =>
  notes.filter(({ kind }) => kind === UNCHECKED).length;

/** The number of producers that stay in use after a failure. Notes with one `producerKey` count once. */
const keptProducersIn = (notes: CheckResult['notes']): number =>
  new Set(notes.filter(({ kind }) => kind === KEPT_PRODUCER_NOTE).map((note) => note.producerKey ?? note))
    .size;

const transactionsIn = (coverage: readonly FileCoverage[]): number =>
  coverage.reduce((sum, { transactions }) => sum + transactions, 0);

function problemsText({
  reports,
  notes,
  suppressed,
  baselined,
  hiddenWarnings,
  errors,
}: CheckResult): string {
  const fixable = reports.filter(({ fix }) => fix).length;
  const suggested = reports.filter((report) => !report.fix && unsafeFixOf(report)).length;
  const counts = (['error', 'warning'] as const)
    .filter((severity) => countOf(reports, severity) > 0)
    .map((severity) => counted(countOf(reports, severity), severity));
  // "No problems" would contradict a note on a producer that may stay unusable.
  const noun = keptProducersIn(notes) > 0 ? 'errors' : 'problems';
  const none = hiddenWarnings > 0 ? 'No errors' : `No ${baselined > 0 ? 'new ' : ''}${noun}`;
  const parts = [
    counts.join(' and ') || (errors.length > 0 ? `${none} in the other files` : none),
    fixable > 0 && `${fixable} fixable with --fix`,
    suggested > 0 && `${suggested} ${fixable > 0 ? 'more' : 'fixable'} with --fix --unsafe-fixes`,
    hiddenWarnings > 0 && `${counted(hiddenWarnings, 'warning')} hidden by --quiet`,
    suppressed > 0 && `${suppressed} suppressed by comments`,
    baselined > 0 && `${baselined} in the suppressions file`,
    notes.length > 0 && counted(notes.length, 'note'),
  ];
  return `${parts.filter(Boolean).join(', ')}.`;
}

function clientTextOf({ client, api }: FileCoverage): string {
  if (api) return "the Java client's API";
  return client === UNKNOWN_CLIENT_ID ? 'an unidentified client' : client;
}

function clientsText(coverage: readonly FileCoverage[]): string {
  const shares = coverage.filter(({ transactions }) => transactions > 0);
  const names = shares.toSorted((a, b) => a.client.localeCompare(b.client)).map(clientTextOf);
  const clients = [...new Set(names)].map((name, _, all) => {
    const count = transactionsIn(shares.filter((share) => clientTextOf(share) === name));
    return all.length === 1 ? name : `${name} (${count})`;
  });
  return new Intl.ListFormat('en-GB').format(clients);
}

function coverageText(result: CheckResult, hasReports: boolean): string {
  const { coverage, files, testFiles } = result;
  const none = uncheckedIn(result) > 0 ? 'Checked no transactions in' : 'Found no Kafka transactions in';
  const sources = counted(files, 'source file');
  const transacting = new Set(coverage.map(({ file }) => file)).size;
  const text =
    coverage.length === 0
      ? `${hasReports ? 'Checked' : none} ${sources}.`
      : `Checked ${counted(transactionsIn(coverage), 'transaction')} in ${transacting} of ${sources}, with ${clientsText(coverage)}.`;
  return testFiles > 0 ? `${text} Skipped ${counted(testFiles, 'test file')}.` : text;
}

/**
 * What was found and what was covered, a sentence a line. A run that found no transaction does not say that
 * there are no problems.
 */
export function summaryOf(result: CheckResult): string[] {
  const { reports, coverage, fixed, errors, baselineAbove, pruneCommands } = result;
  const unchecked = uncheckedIn(result);
  const kept = keptProducersIn(result.notes);
  const hasReports = reports.length + result.suppressed + result.baselined + result.hiddenWarnings > 0;
  return [
    ...(fixed.length > 0 ? [`Fixed ${counted(fixed.length, 'file')}.`] : []),
    ...(hasReports || coverage.length > 0 ? [problemsText(result)] : []),
    `${coverageText(result, hasReports)} Preset: ${result.preset}.`,
    ...(baselineAbove ? [`Used the suppressions in ${baselineAbove}.`] : []),
    ...(kept > 0 ? [`${counted(kept, 'producer')} may stay unusable after a failure: see the notes.`] : []),
    ...(unchecked > 0
      ? [`Could not check transactions in ${counted(unchecked, 'place')}: see the notes.`]
      : []),
    ...(pruneCommands
      ? [
          'The run fails, because the suppressions file has unused entries. To remove them, run:',
          ...pruneCommands.map((command) => `  ${command}`),
        ]
      : []),
    ...(errors.length > 0 ? [`The run is incomplete: ${counted(errors.length, 'file')} failed.`] : []),
  ];
}

/*
 * No fix may turn an outage into lost records. A producer that is stuck loses nothing, because every later
 * transaction fails too. An added abort or a new producer frees it, and this loop then passes the failed row:
 *
 *   for (const row of rows) {
 *     try { await publish(row); await saveCursor(row.id); } catch (error) { console.error(error); }
 *   }
 *
 * The conditions here hold for every rule and client. They cover the file, and the files that import it.
 */
import type { Analysis, ErrorOutcome, Finding } from '../../analysis/result.ts';
import { breaksOnFailedSend } from '../../clients/derived-facts.ts';
import { profileOf } from '../../clients/index.ts';
import { DISCARDS_SEND, REUSES_PRODUCER, SAFE, SKIPS_RECORDS, type Applicability } from '../applicability.ts';
import type { Proposal } from '../candidate.ts';
import type { ToOld } from '../editing/change.ts';
import { errorOutcomesOf, inCallers, type Analyses, type Paths } from './recovery.ts';

/** Names the things of interest that a path does with a failure. */
type Classifier = (outcome: ErrorOutcome) => readonly string[];

const OF_TRANSACTION = ['begin', 'send', 'sendOffsets', 'commit'];

/** Whether a path drops a failure, and how it then makes the next transaction possible. */
const freesAndDrops: Classifier = ({ operation, dropsRecords, isAborted, fate }) => {
  if (!dropsRecords || !OF_TRANSACTION.includes(operation)) return [];
  if (fate === 'replaced') return ['drops', 'replaces'];
  return isAborted ? ['drops', 'aborts'] : ['drops'];
};

/**
 * After a failed send and an abort, kafkajs and Platformatic can lose their next record. So can librdkafka,
 * if another record was still unacknowledged.
 */
const reusesAfterAbort: Classifier = ({ operation, client, isAborted, isReused, hasPendingRecord }) => {
  const isAtRisk =
    breaksOnFailedSend(client) || (hasPendingRecord && profileOf(client).behaviour.losesRecordAfterAbort);
  return operation === 'send' && isAtRisk && isAborted && isReused ? ['reuses'] : [];
};

const anyEnding: Classifier = (end) => [[end.fate, end.isAborted, end.dropsRecords, end.isFailure].join()];

/** One text for each call, error and class. A call is known by its end, which an edit of its callee keeps. */
function classified({ entryPoints }: Paths, classify: Classifier, toOld: ToOld = (at) => at): string[] {
  return entryPoints
    .flatMap(({ outcomes }) => outcomes)
    .flatMap((outcome) => {
      const { call, operation, rows } = outcome;
      const at = toOld(call.range[1] - 1) ?? 'new';
      return classify(outcome).flatMap((name) => [...rows].map((row) => `${at} ${operation} ${row} ${name}`));
    });
}

type PathsOf = (analysis: Analysis) => Paths;
const inFile: PathsOf = (analysis) => analysis;

/** Whether some error has a class only after the change. */
function isNew(classify: Classifier, { before, after, toOld }: Analyses, pathsOf: PathsOf): boolean {
  const now = classified(pathsOf(after), classify, toOld);
  const earlier = new Set(now.length > 0 ? classified(pathsOf(before), classify) : []);
  return now.some((text) => !earlier.has(text));
}

function safetyOfPaths(unretried: readonly Finding[], analyses: Analyses, pathsOf: PathsOf): Applicability {
  // Without its resend, a record that the retry delivered takes the path of a failure.
  const dropsUnretried = unretried
    .flatMap((finding) => errorOutcomesOf(finding, pathsOf(analyses.after), analyses.toOld))
    .some(({ dropsRecords }) => dropsRecords);
  if (dropsUnretried || isNew(freesAndDrops, analyses, pathsOf)) return SKIPS_RECORDS;
  return isNew(reusesAfterAbort, analyses, pathsOf) ? REUSES_PRODUCER : SAFE;
}

/**
 * Whether a transaction stays open because a handler drops an error that no outcome describes: one of the
 * application, such as a database's, or one that only type information shows. A route that returns has
 * answered its request.
 */
function dropsOtherError({ kind, failure, detail, isInRoute }: Finding, wasSeen: boolean): boolean {
  if (kind !== 'left-open' || !failure || (wasSeen && failure !== 'application')) return false;
  return detail === 'again' || (detail === 'returns' && !isInRoute);
}

/** Whether a send that the fix moves into a transaction is discarded, as a dead letter before an abort is. */
const isDiscarded = ({ kind, node }: Finding, { after, toOld }: Analyses): boolean =>
  kind === 'outside' && after.abortedSends.some(({ range }) => toOld(range[1] - 1) === node.range[1] - 1);

/** @param wasSeen - The findings exist without type information too, which `analyses` lack. */
export function safetyOfRecords(proposal: Proposal, analyses: Analyses, wasSeen: boolean): Applicability {
  const { resolves, unretried = [] } = proposal;
  if (resolves.some((finding) => isDiscarded(finding, analyses))) return DISCARDS_SEND;
  if (resolves.some((finding) => dropsOtherError(finding, wasSeen))) return SKIPS_RECORDS;

  const ofFile = safetyOfPaths(unretried, analyses, inFile);
  // The importers are costly to analyse, and see no difference unless some failure ends differently here.
  const mayConcernCallers = unretried.length > 0 || isNew(anyEnding, analyses, inFile);
  return ofFile === SAFE && mayConcernCallers ? safetyOfPaths(unretried, analyses, inCallers) : ofFile;
}

/* Finds the transactions whose producer or work could not be followed. */
import { onceByKey } from '../../../support/memoize.ts';
import { relativePath } from '../../../support/relative-path.ts';
import type { Operation } from '../../../taxonomy/index.ts';
import type { Location } from '../../ir/instructions.ts';
import { isInstalledFor } from '../../project/installed/installed-paths.ts';
import { hasClientDependency } from '../../project/resolution/packages.ts';
import { projectRootOf } from '../../project/resolution/project-root.ts';
import { resolveSpecifier } from '../../project/resolution/resolver.ts';
import type { Begin, FailureSummary, Escape, Footprint } from '../../result.ts';
import { lineKeyOf, locationKey } from '../line-key.ts';
import {
  footprintsOf,
  nearestImportersOf,
  type Importers,
  type ExaminedFile,
  type ExaminedFiles,
  type FileSummary,
} from './importers.ts';
import {
  causeOfImport,
  isMissingImport,
  lostInPackage,
  lostTransaction,
  UNKNOWN_CALLBACK,
  UNKNOWN_ORIGIN,
  unknownWork,
  unknownWrapper,
  unresolvedImport,
  type Cause,
} from './unchecked-causes.ts';
import { untracedBegins } from './untraced-begins.ts';

export interface UncheckedTransaction {
  /** The begin, or the call that the analysis did not follow. */
  readonly at: Location;
  readonly cause: Cause;
  /** The import that the producer or the callee comes from. */
  readonly specifier?: string | undefined;
}

export interface UncheckedTransactions {
  /** `isConfirmed`: all importers of its file were analysed, and none of them follows it. */
  readonly found: readonly (UncheckedTransaction & { readonly isConfirmed: boolean })[];
  /** The calls that lead to a transaction whose work was not seen. */
  readonly lost: readonly Location[];
}

const projectRootFor = ({ root, file, cwd }: ExaminedFile | FileSummary): string =>
  root ?? projectRootOf(file, cwd);

/** The calls of a file that look like a begin, but that its own analysis has not recognised. */
export function untracedIn(linted: ExaminedFile): UncheckedTransaction[] {
  const { file, source, analysis, settings } = linted;
  if (!source) return [];
  const root = projectRootFor(linted);
  return untracedBegins(source, analysis, hasClientDependency(file, root)).map(({ call, specifier }) => ({
    at: { file, ...call.loc.start, start: call.range[0], end: call.range[1] },
    cause:
      specifier === undefined
        ? UNKNOWN_ORIGIN
        : causeOfImport(specifier, resolveSpecifier(specifier, file, root), settings.crossFile),
    specifier,
  }));
}

function causeOfEscape(
  { callee, specifier, wrapped, losesError }: Escape,
  linted: FileSummary,
  commits: readonly FailureSummary[],
): Cause {
  if (losesError) return UNKNOWN_CALLBACK;
  if (wrapped) {
    const ofWrapped = commits.filter(({ entry }) => lineKeyOf(entry) === lineKeyOf(wrapped));
    return unknownWrapper(ofWrapped.length > 0 && !ofWrapped.some(({ keeping }) => keeping));
  }
  const target =
    specifier === undefined ? undefined : resolveSpecifier(specifier, linted.file, projectRootFor(linted));
  return specifier !== undefined && target && isMissingImport(target)
    ? unresolvedImport('The transaction is not checked past this call into', specifier, target)
    : unknownWork(callee, specifier);
}

/** The lines of the begins after which some path reaches one of these operations. */
function linesReaching(begins: readonly Begin[], wanted: readonly Operation[]): Set<string | undefined> {
  const reaching = begins.filter(({ operations }) =>
    wanted.some((operation) => operations.includes(operation)),
  );
  return new Set(reaching.map(({ at }) => lineKeyOf(at)));
}

/** The result for a begin whose work was not seen. Undefined if one of its escapes is listed instead. */
function lostTransactionAt(
  { at, entry, calls, isDiscarded }: Begin,
  escaped: readonly Escape[],
  files: ExaminedFiles,
): UncheckedTransaction | undefined {
  // A begin in a package is listed at the project's last call on the way there.
  const caller = calls.findLast((call) => files.has(call.at.file))?.at;
  if (caller && isInstalledFor(caller.file, at.file)) {
    if (escaped.some((escape) => files.has(escape.at.file))) return undefined;
    return { at: caller, cause: lostInPackage(at.file) };
  }

  // A rule reports a transaction that is discarded or not awaited.
  const linted = files.get(at.file);
  if (!linted || escaped.length > 0 || isDiscarded) return undefined;
  const name = files.get(entry.file)?.name ?? relativePath(entry.file, linted.cwd);
  return { at, cause: lostTransaction(`${name}:${entry.line}`) };
}

/**
 * The transactions that were seen to begin, but whose work was not followed.
 *
 * @param hasCallers - Whether code in the project may call into a file, as opposed to only a library's users.
 */
function unfollowedWork(
  files: ExaminedFiles,
  footprints: readonly Footprint[],
  isFollowed: (at: Location) => boolean,
  hasCallers: (file: string) => boolean,
): { found: UncheckedTransaction[]; lost: Location[] } {
  const begins = footprints.flatMap((footprint) => footprint.begins);
  const commits = footprints
    .flatMap((footprint) => footprint.failures)
    .filter(({ operation }) => operation === 'commit');
  const beginsTransaction = (fn: Location): boolean =>
    begins.some(({ entry }) => locationKey(entry) === locationKey(fn));
  const escapes = footprints
    .flatMap((footprint) => footprint.escapes)
    .filter(({ at, wrapped }) => !isFollowed(at) && (!wrapped || beginsTransaction(wrapped)));

  // An escape whose begin was not seen has the key `undefined`. It counts as one from a begin with sends.
  const beginsWithSends = linesReaching(begins, ['send', 'sendOffsets']).add(undefined);
  const beginsWithEnd = linesReaching(begins, ['commit', 'abort']);

  /** Unknown code that does not get the transaction is suspected only if nothing else can do its sends. */
  function mayDoWork({ begin, isPassed }: Escape): boolean {
    if (isPassed) return true;
    return !beginsWithSends.has(begin) && !escapes.some((other) => other.isPassed && other.begin === begin);
  }
  const isFromLibraryUser = ({ at, specifier, isFromCaller }: Escape): boolean =>
    isFromCaller && specifier === undefined && !hasCallers(at.file);

  const suspectEscapes = escapes.filter((escape) => mayDoWork(escape) && !isFromLibraryUser(escape));
  const found = suspectEscapes.flatMap((escape): UncheckedTransaction[] => {
    const { at, specifier } = escape;
    const linted = files.get(at.file);
    return linted ? [{ at, specifier, cause: causeOfEscape(escape, linted, commits) }] : [];
  });

  const lost: Location[] = [];
  for (const begin of begins) {
    const line = lineKeyOf(begin.at);
    const escaped = suspectEscapes.filter((escape) => escape.begin === line);
    const isSeen = beginsWithSends.has(line) || (beginsWithEnd.has(line) && escaped.length === 0);
    if (isSeen && !escaped.some(({ losesError }) => losesError)) continue;

    lost.push(...begin.calls.map((call) => call.at));
    const unchecked = lostTransactionAt(begin, escaped, files);
    if (unchecked) found.push(unchecked);
  }
  return { found, lost };
}

/**
 * The importers of a file are analysed only if the linted files leave a transaction in it unchecked, since
 * they may supply its producer or its work.
 *
 * @param untraced - The results of {@link untracedIn} for those files.
 */
export function uncheckedTransactionsIn(
  files: ExaminedFiles,
  untraced: readonly UncheckedTransaction[],
): UncheckedTransactions {
  const searchOf = onceByKey((file: string): Importers => {
    const linted = files.get(file);
    if (!linted) return { footprints: [], unlinted: [], exist: false, isComplete: false };
    const found = nearestImportersOf(linted, files);
    // The places that importers have reached in the saved file are not those of the edited one.
    const isStale = found.footprints.length > 0 && linted.isEdited;
    return isStale ? { ...found, footprints: [], isComplete: false } : found;
  });
  const resultWith = (footprints: readonly Footprint[]): ReturnType<typeof unfollowedWork> => {
    const followed = new Set(footprints.flatMap((footprint) => [...footprint.followed]));
    const isFollowed = (at: Location): boolean => followed.has(locationKey(at));
    const { found, lost } = unfollowedWork(files, footprints, isFollowed, (file) => searchOf(file).exist);
    return { found: [...untraced.filter(({ at }) => !isFollowed(at)), ...found], lost };
  };

  const examined = footprintsOf(files);
  const first = resultWith(examined);
  const importerFootprints = new Set(first.found.flatMap(({ at }) => searchOf(at.file).footprints));
  const { found, lost } =
    importerFootprints.size > 0 ? resultWith([...examined, ...importerFootprints]) : first;
  const confirmed = found.map((transaction) => ({
    ...transaction,
    isConfirmed: searchOf(transaction.at.file).isComplete,
  }));
  return { found: confirmed, lost };
}

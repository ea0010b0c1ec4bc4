/* Words the notes on callers that can do harm, and were not fully checked. */
import type { FileLine } from '../../../analysis/explanation.ts';
import type { Concern, UncheckedCall, UnreachedCall } from '../../../analysis/result.ts';
import { lineKeyOf } from '../../../analysis/results/line-key.ts';
import type { Cause } from '../../../analysis/results/notes/unchecked-causes.ts';

const NO_REPEAT = 'Make sure that a call is not repeated after a failed commit.';

const CHECKS: Readonly<Record<Concern, string>> = {
  repeat: NO_REPEAT,
  wrapper: NO_REPEAT,
  recovery: 'Make sure that each error leads to a new producer or an exit.',
  overlap: 'Make sure that two calls cannot overlap.',
  offsets: 'Make sure that the consumed offsets are sent in the transaction, or that duplicates do no harm.',
  'error-test': "Make sure that the tests of the error match the client's errors.",
  receipt: 'Make sure that a failed call is not taken for a commit.',
  await: 'Make sure that the call is awaited.',
  'start-up': 'Make sure that the producer is connected first.',
};

const MAX_LISTED = 10;

const listed = (places: readonly string[]): string =>
  new Intl.ListFormat('en-GB').format(
    places.length > MAX_LISTED
      ? [...places.slice(0, MAX_LISTED), `${places.length - MAX_LISTED} more`]
      : places,
  );

export interface CallerNote {
  readonly at: FileLine;
  readonly cause: Cause;
}

/** The files of a run of `check`. */
export interface CheckedFiles {
  readonly has: (file: string) => boolean;
  /** A line as it is printed: `src/orders.ts:23`. */
  readonly spell: (at: FileLine) => string;
}

/**
 * Groups the calls of each function that need the same check by the user. The note on several calls is placed
 * at that function, if its file is in the run. Any other note is placed at the first call.
 */
function groupsOf<Call extends UncheckedCall>(
  calls: readonly Call[],
  files: CheckedFiles,
): { readonly first: Call; readonly at: FileLine; readonly places: string[] }[] {
  const groups = Map.groupBy(
    calls.filter(({ at }) => files.has(at.file)),
    (call) => `${lineKeyOf(call.callee?.at ?? call.at)} ${CHECKS[call.concern]}`,
  );
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    const places = [...new Set(group.map(({ at }) => files.spell(at)))].sort(
      new Intl.Collator('en', { numeric: true }).compare,
    );
    const shared =
      places.length > 1 && first?.callee && files.has(first.callee.at.file) ? first.callee.at : undefined;
    return first ? { first, at: shared ?? first.at, places } : [];
  });
}

function stepLimitText({ callee }: UncheckedCall, places: readonly string[]): string {
  if (!callee) return 'This code is not fully checked, because it has more steps than the analysis follows.';
  const target = `the transaction of \`${callee.name ?? ''}()\``;
  return places.length === 1
    ? `This code leads to ${target}, but has more steps than the analysis follows, so it is not fully checked.`
    : `${places.length} calls that lead to ${target} are not fully checked, because they have more steps than the analysis follows: ${listed(places)}.`;
}

export const stepLimitNotes = (calls: readonly UncheckedCall[], files: CheckedFiles): CallerNote[] =>
  groupsOf(calls, files).map(({ first, at, places }) => {
    const message = `${stepLimitText(first, places)} ${CHECKS[first.concern]}`;
    return { at, cause: { reason: 'step-limit', message } };
  });

/** @param isLinked - Whether an import connects the two files, so that advice to add one would not help. */
export const untracedCallNotes = (
  calls: readonly (UncheckedCall & { readonly callee: { readonly name: string } })[],
  files: CheckedFiles,
  isLinked: (file: string, target: string) => boolean,
): CallerNote[] =>
  groupsOf(calls, files).map(({ first, at, places }) => {
    const { callee, concern } = first;
    const problem =
      places.length === 1
        ? `This \`${callee.name}()\` seems to run the transaction at ${files.spell(callee.at)}, but was not traced there, so its callback and its error handling are not checked.`
        : `${places.length} calls of \`${callee.name}()\` seem to run this transaction, but were not traced here, so they are not checked: ${listed(places)}.`;
    const help = isLinked(first.at.file, callee.at.file)
      ? CHECKS[concern]
      : "Import the function, or declare the receiver's class in TypeScript or JSDoc.";
    return { at, cause: { reason: 'unfollowed-call', message: `${problem} ${help}` } };
  });

/** Each text completes "The call is not checked, because". */
const TRACING_LIMITS: Readonly<Record<UnreachedCall['limit'], string>> = {
  'import-distance': 'the publisher is too many imports away',
  implementations: "the publisher's interface or base class has too many implementations",
  'injection-distance': 'the publisher would be injected through too many files',
  'injection-search': 'a file that may inject the publisher was read only in part',
};

export const unreachedCallNotes = (calls: readonly UnreachedCall[], files: CheckedFiles): CallerNote[] =>
  groupsOf(calls, files).map(({ first: { callee, concern, limit }, at, places }) => {
    const claim = `may lead to the transaction of \`${callee.name}()\` at ${files.spell(callee.at)}`;
    const problem =
      places.length === 1
        ? `This call ${claim}. It is not checked, because ${TRACING_LIMITS[limit]}.`
        : `${places.length} calls ${claim}: ${listed(places)}. They are not checked, because ${TRACING_LIMITS[limit]}.`;
    const help = `${CHECKS[concern]} To have that checked, import the publisher's class there, and annotate the receiver with it.`;
    return { at, cause: { reason: 'step-limit', message: `${problem} ${help}` } };
  });

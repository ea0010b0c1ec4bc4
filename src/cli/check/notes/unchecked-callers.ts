/* Words the notes on callers that were not fully checked. */
import type { FileLine } from '../../../analysis/explanation.ts';
import type { UncheckedCall, UnreachedCall } from '../../../analysis/result.ts';
import { lineKeyOf } from '../../../analysis/results/line-key.ts';
import type { Cause } from '../../../analysis/results/notes/unchecked-causes.ts';

const CHECK = 'Make sure that a failed call is not repeated, and leads to a new producer or an exit.';
const OFFSETS = 'In a consumer, send the offsets in the transaction too, unless duplicates do no harm.';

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
 * Groups the calls that have the same key. The note on several calls is placed at the function that the first
 * one leads to, if its file is in the run. Any other note is placed at the first call.
 */
function groupsOf<Call extends UncheckedCall>(
  calls: readonly Call[],
  files: CheckedFiles,
  keyOf = ({ callee, at }: Call): string => lineKeyOf(callee?.at ?? at),
): { readonly first: Call; readonly at: FileLine; readonly places: string[] }[] {
  // Only the first places are listed, so those that are known to lead to a transaction come first.
  const { compare } = new Intl.Collator('en', { numeric: true });
  const inOrder = (a: Call, b: Call): number =>
    Number(!a.callee) - Number(!b.callee) || compare(files.spell(a.at), files.spell(b.at));
  const groups = Map.groupBy(calls.filter(({ at }) => files.has(at.file)).sort(inOrder), keyOf);
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    const places = [...new Set(group.map(({ at }) => files.spell(at)))];
    const shared =
      places.length > 1 && first?.callee && files.has(first.callee.at.file) ? first.callee.at : undefined;
    return first ? { first, at: shared ?? first.at, places } : [];
  });
}

function stepLimitText({ callee }: UncheckedCall, places: readonly string[]): string {
  if (places.length > 1) {
    return `${places.length} callers that may lead to a transaction are not fully checked, because they have more steps than the analysis follows: ${listed(places)}.`;
  }
  const claim = callee
    ? `leads to the transaction of \`${callee.name ?? ''}()\``
    : 'may lead to a transaction';
  return `This code ${claim}, but has more steps than the analysis follows, so it is not fully checked.`;
}

/** One note lists all callers that were cut. */
export function stepLimitNotes(calls: readonly UncheckedCall[], files: CheckedFiles): CallerNote[] {
  const help = calls.some(({ isInConsumer }) => isInConsumer) ? `${CHECK} ${OFFSETS}` : CHECK;
  return groupsOf(calls, files, () => '').map(({ first, at, places }) => ({
    at,
    cause: { reason: 'step-limit', message: `${stepLimitText(first, places)} ${help}` },
  }));
}

/** @param isLinked - Whether an import connects the two files, so that advice to add one would not help. */
export const untracedCallNotes = (
  calls: readonly (UncheckedCall & { readonly callee: { readonly name: string } })[],
  files: CheckedFiles,
  isLinked: (file: string, target: string) => boolean,
): CallerNote[] =>
  groupsOf(calls, files).map(({ first, at, places }) => {
    const { callee } = first;
    const problem =
      places.length === 1
        ? `This \`${callee.name}()\` seems to run the transaction at ${files.spell(callee.at)}, but was not traced there, so its callback and its error handling are not checked.`
        : `${places.length} calls of \`${callee.name}()\` seem to run this transaction, but were not traced here, so they are not checked: ${listed(places)}.`;
    const help = isLinked(first.at.file, callee.at.file)
      ? CHECK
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
  groupsOf(calls, files).map(({ first: { callee, limit }, at, places }) => {
    const claim = `may lead to the transaction of \`${callee.name}()\` at ${files.spell(callee.at)}`;
    const problem =
      places.length === 1
        ? `This call ${claim}. It is not checked, because ${TRACING_LIMITS[limit]}.`
        : `${places.length} calls ${claim}: ${listed(places)}. They are not checked, because ${TRACING_LIMITS[limit]}.`;
    const help = `${CHECK} To have that checked, import the publisher's class there, and annotate the receiver with it.`;
    return { at, cause: { reason: 'step-limit', message: `${problem} ${help}` } };
  });

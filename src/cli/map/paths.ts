/* Turns timelines, the steps that the analysis records after an error, into the paths that a cell shows. */
import type { TextPosition, TimelineStep, Timeline } from '../../analysis/timeline-result.ts';
import { isHandled, type MapFailure } from './handled.ts';
import type { MapStep, Path, Place } from './handling-map.ts';
import { placeKey } from './places.ts';
import { stepWords, UNSEEN_WORDS } from './words.ts';

export interface PathOptions {
  readonly failure: MapFailure;
  /** Whether a rule reports that the transaction is left open. */
  readonly isLeftOpen: boolean;
  readonly placeAt: (position: TextPosition) => Place;
}

/** The steps that show whether the error is handled. `unseen` marks code that the analysis cannot judge. */
function relevantSteps(steps: readonly TimelineStep[], failure: MapFailure): readonly TimelineStep[] {
  const isKnownHandled = isHandled(steps, failure);
  return steps.filter(({ kind }, index) => {
    // After an error that leaves the producer unusable there is nothing to abort.
    if (kind === 'left-open') return failure.category !== 'application-recoverable';
    if (kind === 'unseen' || kind === 'swallowed') return !isKnownHandled;
    // "Continues" and "begins" are shown only as the last step. Otherwise the next step says more.
    return (kind !== 'goes-on' && kind !== 'begins') || index === steps.length - 1;
  });
}

function pathOf(timeline: Timeline, variants: bigint, { failure, isLeftOpen, placeAt }: PathOptions): Path {
  const steps = relevantSteps(timeline.steps, failure);
  const { uncertain, doubt } = timeline;
  // A path that depends on an undecided condition starts with it, unless a step already shows one.
  const isUncertain = (uncertain & variants) !== 0n && !steps.some(({ kind }) => kind === 'unseen');
  const doubts: TimelineStep[] = doubt && isUncertain ? [doubt] : [];
  return [...doubts, ...steps].map((step): MapStep => {
    const { reason = 'unknown-code' } = step;
    if (step.kind === 'unseen') {
      return { kind: 'unseen', reason, words: UNSEEN_WORDS[reason], place: placeAt(step.at) };
    }
    const kind = step.kind === 'left-open' && !isLeftOpen ? 'left-to-holder' : step.kind;
    return { kind, words: stepWords(kind, failure.operation), place: placeAt(step.at) };
  });
}

const pathKey = (path: Path): string => path.map(({ kind, place }) => `${kind} ${placeKey(place)}`).join();

/** Equal for equal sets of paths. */
export const pathsKey = (paths: readonly Path[]): string => paths.map(pathKey).sort().join(' | ');

/**
 * The distinct paths of some variants of an error, the shortest first, and whether all of them are known to
 * handle it.
 */
export function pathsOf(
  timelines: readonly Timeline[],
  variants: bigint,
  options: PathOptions,
): { readonly paths: readonly Path[]; readonly isHandled: boolean } {
  const taken = timelines.filter(({ mask }) => (mask & variants) !== 0n);
  const paths = taken.map((timeline) => pathOf(timeline, variants, options));
  return {
    paths: [...new Map(paths.map((path) => [pathKey(path), path])).values()].sort(
      (a, b) => a.length - b.length,
    ),
    isHandled:
      taken.length > 0 &&
      taken.every(
        ({ steps, uncertain }) => (uncertain & variants) === 0n && isHandled(steps, options.failure),
      ),
  };
}

/* What a run records besides its reports, for the notes, the fixes and the callers in other files. */
import { isUnidentified } from '../../../clients/derived-facts.ts';
import type { ErrorVariant } from '../../../clients/index.ts';
import type { CheckContext } from '../../checks/check.ts';
import type { TestRecord } from '../../checks/error-tests/test-record.ts';
import { errorBranches, type ErrorBranch } from '../../checks/error-tests/never-true.ts';
import { hasUnknownSettings } from '../../checks/usage/invalid-producer.ts';
import type { Site } from '../../domain/sites.ts';
import type { Value } from '../../domain/values.ts';
import type { Location } from '../../ir/instructions.ts';
import type { Observer } from '../../kafka/events.ts';
import type { Escape } from '../../result.ts';
import { recordAbortedSends } from './aborted-sends.ts';
import { recordEscapes } from './escapes.ts';
import { failuresOf, type Failure } from './failures.ts';
import { lateFailures } from './late-failures.ts';
import { recordLostErrors } from './lost-errors.ts';
import { recordOpenTransactions } from './open-transactions.ts';
import { recordContexts, type OperationContext } from './operation-contexts.ts';
import { recordOutcomes, type Outcome } from './outcomes.ts';
import { PendingRecords } from './pending-records.ts';
import { recordRetriedErrors } from './retried-errors.ts';

/** What a call was resolved to. */
export interface Resolution {
  readonly callee: Value;
  readonly kind: 'function' | 'library' | 'logger' | 'unknown';
}

export interface Recordings {
  readonly contexts: Map<Site, OperationContext>;
  readonly escapes: Map<Site, Escape>;
  readonly tests: Map<Location, TestRecord>;
  readonly branches: Map<string, ErrorBranch>;
  readonly outcomes: Outcome[];
  readonly failures: Failure[];
  /** The errors after which the operation at a site is tried again. */
  readonly retried: Map<Site, Set<ErrorVariant>>;
  readonly abortedSends: Set<Site>;
  /** The places in the module that create a producer from settings that are not fully known there. */
  readonly unknownSettings: Map<Location, Site>;
  /** What the module's own calls were resolved to. */
  readonly resolutions: Map<Location, Resolution[]>;
}

export const newRecordings = (): Recordings => ({
  contexts: new Map(),
  escapes: new Map(),
  tests: new Map(),
  branches: new Map(),
  outcomes: [],
  failures: [],
  retried: new Map(),
  abortedSends: new Set(),
  unknownSettings: new Map(),
  resolutions: new Map(),
});

const MAX_RESOLUTIONS = 8;

export function noteResolution({ resolutions }: Recordings, at: Location, resolution: Resolution): void {
  const known = resolutions.get(at) ?? [];
  if (known.length < MAX_RESOLUTIONS && !known.some(({ callee }) => callee === resolution.callee)) {
    resolutions.set(at, [...known, resolution]);
  }
}

const recordUnknownSettings = ({ interpreter }: CheckContext, places: Map<Location, Site>): Observer => ({
  created(creation) {
    const { at, site, client } = creation;
    if (isUnidentified(client)) return; // no rule checks its settings
    if (at.file === interpreter.project.linted.file && hasUnknownSettings(interpreter, creation)) {
      places.set(at, site.beside(at));
    }
  },
});

/** Records the outcome of each failed path, and then sums those up for each call. */
function recordFailures(context: CheckContext, { outcomes, failures }: Recordings): Observer[] {
  const pendingRecords = new PendingRecords();
  const leftOpen = new Set<Site | undefined>();
  return [
    recordOutcomes(context, pendingRecords, outcomes),
    recordOpenTransactions(context, leftOpen),
    { finish: () => failures.push(...failuresOf(context, outcomes, leftOpen, pendingRecords)) },
  ];
}

export const startRecorders = (context: CheckContext, recordings: Recordings): Observer[] => [
  errorBranches(context, recordings.branches),
  ...recordFailures(context, recordings),
  lateFailures(context),
  recordContexts(context, recordings.contexts),
  recordEscapes(context, recordings.escapes),
  recordLostErrors(context, recordings.escapes),
  recordRetriedErrors(recordings.retried),
  recordAbortedSends(recordings.abortedSends),
  recordUnknownSettings(context, recordings.unknownSettings),
];

/* The words and marks of a map. */
import type { UnseenReason } from '../../analysis/timeline-result.ts';
import type { Category, Operation } from '../../taxonomy/index.ts';
import type { MapStep, OwnLine, Verdict } from './handling-map.ts';

type Kind = MapStep['kind'];

const AGAIN: Readonly<Partial<Record<Operation | 'own', string>>> = {
  init: 'initialises again',
  begin: 'begins again',
  send: 'sends again',
  sendOffsets: 'sends again',
  commit: 'commits again',
  abort: 'aborts again',
};

export const UNSEEN_WORDS: Readonly<Record<UnseenReason, string>> = {
  'unknown-code': 'depends on unknown code',
  'error-test': 'depends on a test of the error',
  'state-test': 'depends on a flag or counter',
  'shared-test': 'depends on shared state',
  'shared-write': 'writes shared state',
  unsettled: 'awaits a promise that may not settle',
  'same-records': 'may send the same records',
};

const WORDS: Readonly<Record<Kind, string>> = {
  aborts: 'aborts',
  commits: 'commits',
  'sends-again': 'sends again',
  'tries-again': 'retries',
  begins: 'begins a new transaction',
  replays: 'replays',
  rewinds: 'rewinds the consumer',
  initialises: 'initialises',
  closes: 'closes the producer',
  replaces: 'replaces the producer',
  'goes-on': 'continues',
  returns: 'returns a value',
  'passes-on': 'passes it on',
  stores: 'stores it',
  exits: 'exits',
  surfaces: 'propagates',
  replaced: 'throws another error',
  yields: 'first error propagates',
  swallowed: 'swallowed',
  unhandled: 'not awaited',
  unseen: UNSEEN_WORDS['unknown-code'],
  'left-open': 'left open',
  'left-to-holder': 'stays open',
  tests: 'is tested for',
};

export const STEP_KINDS = Object.keys(WORDS) as readonly Kind[];

/** The operation that a step performs. After an error of the same operation, the step is a repeat. */
const REPEATS: Readonly<Partial<Record<Kind, Operation>>> = {
  aborts: 'abort',
  commits: 'commit',
  initialises: 'init',
};

/** What a step is called after an error of the `failed` operation. */
export function stepWords(kind: Kind, failed: Operation | 'own'): string {
  if (kind === 'commits' && (failed === 'send' || failed === 'sendOffsets')) return 'commits without it';
  const isRepeat = kind === 'tries-again' || REPEATS[kind] === failed;
  return (isRepeat ? AGAIN[failed] : undefined) ?? WORDS[kind];
}

/** The marks differ in shape, so that they need no colour. */
export const MARKS: Readonly<Record<Verdict, string>> = {
  right: '✓',
  wrong: '✗',
  suppressed: '⊘',
  open: '○',
  impossible: '–',
};

export const LEGEND: Readonly<Record<Verdict, string>> = {
  right: 'handled',
  wrong: 'reported by a rule',
  suppressed: 'suppressed by a comment',
  open: 'not known to be handled',
  impossible: 'cannot happen',
};

/** The verdicts that a legend explains: `suppressed` only if it occurs. */
export const legendVerdicts = (hasSuppressed: boolean): readonly Verdict[] =>
  (Object.keys(MARKS) as Verdict[]).filter((verdict) => verdict !== 'suppressed' || hasSuppressed);

export const HEADINGS: Readonly<Record<Category, string>> = {
  'producer-retriable': 'Retriable',
  'producer-refresh-retriable': 'Retriable (refresh)',
  'producer-abortable': 'Abortable',
  'application-recoverable': 'Application-recoverable',
  'invalid-configuration': 'Invalid configuration',
};

/** The names of the lines that belong to no operation. */
export const OWN_NAMES: Readonly<Record<OwnLine['of'], string>> = {
  own: 'application error',
  none: 'no error',
};

export const LOST_PATH = 'not followed';

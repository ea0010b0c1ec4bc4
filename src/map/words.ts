import type { StepKind } from '../flow/courses.js';
import type { Category, Operation } from '../taxonomy/index.js';
import type { OwnLine, Verdict } from './handling-map.js';

type Subject = Operation | 'own' | 'none';

const AGAIN: Readonly<Record<Operation, string>> = {
  create: 'makes it again',
  init: 'initialises again',
  begin: 'begins again',
  send: 'sends again',
  sendOffsets: 'sends again',
  commit: 'commits again',
  abort: 'aborts again',
  close: 'closes again',
};

const WORDS: Readonly<Record<StepKind, string>> = {
  aborts: 'aborts',
  commits: 'commits',
  'sends-again': 'sends again',
  'tries-again': 'tries again',
  begins: 'begins anew',
  replays: 'replays',
  initialises: 'initialises',
  closes: 'closes the producer',
  replaces: 'replaces the producer',
  'goes-on': 'goes on',
  'abort-fails': 'the abort fails',
  throws: 'throws',
  returns: 'returns a value',
  'hands-on': 'hands on',
  stores: 'stores it',
  exits: 'exits',
  surfaces: 'surfaces',
  replaced: 'surfaces as another error',
  hidden: 'hidden by a later error',
  yields: 'first error surfaces',
  swallowed: 'swallowed',
  unheard: 'unheard',
  unseen: 'unseen code decides',
  'left-open': 'left open',
  'left-to-holder': "open for the producer's holder",
  ends: '',
};

/** The kinds of steps that a cell can show. */
export const STEP_KINDS: readonly StepKind[] = (Object.keys(WORDS) as StepKind[]).filter(
  (kind) => !['ends', 'throws', 'abort-fails', 'tests'].includes(kind),
);

/** What a step is called where it follows an error of an operation. */
export function stepWords(kind: StepKind, after: Subject): string {
  if (after === 'own' || after === 'none') return WORDS[kind];
  if (kind === 'tries-again') return AGAIN[after];
  if (kind === 'aborts' && after === 'abort') return AGAIN.abort;
  if (kind === 'commits') {
    if (after === 'commit') return AGAIN.commit;
    if (after === 'send' || after === 'sendOffsets') return 'commits without it';
  }
  if (kind === 'initialises' && after === 'init') return AGAIN.init;
  return WORDS[kind];
}

/** The mark of a verdict; each is told from the others by its shape alone. */
export const MARKS: Readonly<Record<Verdict, string>> = {
  right: '✓',
  wrong: '✗',
  suppressed: '⊘',
  open: '○',
  impossible: '–',
};

/** What the marks mean. */
export const LEGEND: Readonly<Record<Verdict, string>> = {
  right: 'handled',
  wrong: 'a rule reports it',
  suppressed: 'suppressed by a comment',
  open: 'nothing in view settles it',
  impossible: 'cannot happen',
};

/** The verdicts that a legend explains: `suppressed` only if it occurs. */
export const legendVerdicts = (hasSuppressed: boolean): readonly Verdict[] =>
  (Object.keys(MARKS) as Verdict[]).filter((verdict) => verdict !== 'suppressed' || hasSuppressed);

/** The heads of the columns. */
export const HEADS: Readonly<Record<Category, string>> = {
  'producer-retriable': 'Retriable',
  'producer-refresh-retriable': 'Retriable (refresh)',
  'producer-abortable': 'Abortable',
  'application-recoverable': 'Application-recoverable',
  'invalid-configuration': 'Invalid configuration',
};

/** The names of the lines that are about no operation. */
export const OWN_NAMES: Readonly<Record<OwnLine['of'], string>> = {
  own: "an error of the program's own",
  none: 'no error',
};

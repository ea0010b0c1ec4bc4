/* What the verification of a fix must know about each kind of finding. */
import type { FindingKind } from '../analysis/checks/finding-kind.ts';

export type FixProperty =
  /** It duplicates or loses records. That is worse than a crash, so no fix may make it reachable. */
  | 'corrupts-output'
  /** It cannot be corrected without deciding how to replace a broken producer. */
  | 'needs-recovery'
  /** It combines what several entry points do, so all of them are analysed again. */
  | 'whole-file'
  /** It is dropped if another entry point makes the test true, handles the error or ends the transaction. */
  | 'can-be-silenced';

const FIX_PROPERTIES: Readonly<Record<FindingKind, readonly FixProperty[]>> = {
  resend: ['corrupts-output', 'needs-recovery'],
  'abortable-test': ['can-be-silenced'],
  'abort-loop': ['needs-recovery'],
  swallowed: ['needs-recovery', 'can-be-silenced'],
  'abort-after-commit': ['needs-recovery'],
  replay: ['corrupts-output', 'needs-recovery'],
  'commit-after-failed-send': ['corrupts-output', 'needs-recovery'],
  'left-open': ['can-be-silenced'],
  receipt: ['corrupts-output'],
  'ignored-failure': [],
  'futile-retry': ['needs-recovery'],
  'defunct-reuse': ['needs-recovery'],
  blocked: [],
  floating: [],
  outside: [],
  'unguarded-abort': [],
  'dead-test': ['can-be-silenced'],
  'invalid-call': [],
  'invalid-producer': ['whole-file'],
  'raw-offset': [],
  'missing-rewind': ['needs-recovery'],
  'early-resolve': [],
  'start-position': [],
  'missing-offsets': [],
  'unfinished-batch': [],
  concurrent: [],
  'parallel-sends': [],
  'invalid-order': [],
  'auto-commit': ['whole-file'],
};

export const hasFixProperty = (kind: FindingKind, property: FixProperty): boolean =>
  FIX_PROPERTIES[kind].includes(property);

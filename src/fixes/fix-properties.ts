/* What the verification of a fix must know about each kind of finding. */
import type { FindingKind } from '../analysis/checks/finding-kind.js';

export type FixProperty =
  /** Its fix changes which errors leave a function. */
  | 'alters-errors'
  /** Its fix changes which errors leave a function only if it adds a `throw`. */
  | 'may-raise'
  /** Its usual fix removes a retry. */
  | 'removes-retry'
  /** Its fix changes how a handler deals with a failure. */
  | 'changes-handler'
  /** It duplicates or loses records. That is worse than a crash, so no fix may make it reachable. */
  | 'corrupts-output'
  /** It can be about a failed commit from which the program does not recover. */
  | 'about-commit'
  /** It cannot be corrected without deciding how to replace a broken producer. */
  | 'needs-recovery'
  /** It combines what several entry points do, so all of them are analysed again. */
  | 'whole-file'
  /** It is dropped if another entry point makes the test true, handles the error or ends the transaction. */
  | 'can-be-silenced';

const FIX_PROPERTIES: Readonly<Record<FindingKind, readonly FixProperty[]>> = {
  resend: ['alters-errors', 'removes-retry', 'corrupts-output', 'needs-recovery'],
  'abortable-test': ['may-raise', 'can-be-silenced'],
  'abort-loop': ['alters-errors', 'removes-retry', 'needs-recovery'],
  swallowed: ['alters-errors', 'changes-handler', 'about-commit', 'needs-recovery', 'can-be-silenced'],
  'abort-after-commit': ['alters-errors', 'changes-handler', 'about-commit', 'needs-recovery'],
  replay: ['corrupts-output', 'needs-recovery'],
  'commit-after-failed-send': ['alters-errors', 'changes-handler', 'corrupts-output', 'needs-recovery'],
  'left-open': ['changes-handler', 'can-be-silenced'],
  'futile-retry': ['needs-recovery'],
  'defunct-reuse': ['needs-recovery'],
  floating: ['alters-errors'],
  outside: [],
  'unguarded-abort': ['alters-errors'],
  'dead-test': ['can-be-silenced'],
  'invalid-call': [],
  'invalid-producer': ['whole-file'],
  'raw-offset': [],
  'missing-rewind': ['alters-errors', 'changes-handler', 'needs-recovery'],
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

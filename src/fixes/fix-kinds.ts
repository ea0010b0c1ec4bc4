/*
 * The kinds of fix. A kind decides the title of a suggestion, and its tier: whether `--unsafe-fixes` applies
 * it, or only an editor does. The name of a kind is its message id in ESLint.
 */
import type { Applicability } from './applicability.ts';

export type Tier = 'unsafe' | 'editor';

interface FixKindRow {
  /** With `'nearly-automatic'`, it is an unsafe fix if only unseen code keeps it from being an autofix. */
  readonly tier: Tier | 'nearly-automatic';
  /** What the fix does. Its placeholders are filled from the candidate's `data`. */
  readonly action: string;
  /** One sentence on what to check. It names lost or duplicated records first, if the kind can cause them. */
  readonly caution?: string;
}

const editorFix = (action: string, caution: string): FixKindRow => ({ tier: 'editor', action, caution });

const FAILED_SEND =
  'Records are lost unless each caller keeps those of a failed send, and recovers the producer before it sends them again.';
const NEW_ERROR =
  'Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.';
const AFTER_COMMIT =
  'Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.';
const NEW_ABORT =
  'Records can be lost if a caller skips them or reuses the producer after a failed send, and duplicated if it repeats committed work.';
const NEW_BRANCH = 'Records can be lost or duplicated by the code that then runs, so review it.';
const NEW_WAIT =
  'Records can be lost or duplicated by the code that then runs, or by changes during the wait.';
const NEW_LOOP = 'If other code changes the list while the loop waits, records can be lost or duplicated.';

export const FIX_KINDS = {
  // Retries
  restart: {
    tier: 'nearly-automatic',
    action: 'Abort the transaction and begin a new one before sending again.',
    caution:
      'Records can be lost or duplicated if they change, if other code uses the producer meanwhile, or if a caller stops waiting.',
  },
  removeBranch: {
    tier: 'nearly-automatic',
    action: 'Remove the check and its branch.',
    caution: 'Records can be lost, or a recovery skipped, if your client or a wrapper does raise that error.',
  },
  sendOnce: editorFix('Remove the retry, and send once.', FAILED_SEND),
  sendOnceAndThrow: editorFix('Remove the retry, and let every error propagate.', FAILED_SEND),
  abortOnce: editorFix(
    'Remove the retry, and abort once.',
    'Records can be lost or duplicated unless a failed abort leads to a new producer, or in a consumer to an exit.',
  ),

  // Swallowed errors
  rethrow: editorFix('Rethrow `{{name}}`.', NEW_ERROR),
  removeCatch: editorFix('Remove the handler so that the error propagates.', NEW_ERROR),
  callBack: editorFix(
    'Pass `{{name}}` to the callback.',
    'Records are duplicated if the callback resends after a failed commit, so check how it handles the error.',
  ),
  exitCode: editorFix(
    'Set a non-zero exit code.',
    'Records can be duplicated if a supervisor then runs the script again.',
  ),
  makeDefault: editorFix('Use the branch for application-recoverable errors as the default.', AFTER_COMMIT),
  recoverByDefault: editorFix(
    'Run the code that replaces the producer for unknown errors too.',
    AFTER_COMMIT,
  ),
  addAwait: editorFix('Add `await`.', AFTER_COMMIT),

  // Aborts
  abortBefore: editorFix('Abort the transaction before leaving.', NEW_ABORT),
  wrap: editorFix('Abort the transaction if anything fails before the commit.', NEW_ABORT),
  beginBefore: editorFix('Begin the transaction before the `try`.', NEW_ABORT),
  checkActive: editorFix('Abort only if `{{test}}`.', AFTER_COMMIT),
  checkActiveAndLog: editorFix("Abort only if `{{test}}`, and log the abort's error.", AFTER_COMMIT),
  guard: editorFix(
    "Log the abort's error, and go on with the original one.",
    'Records can be lost or duplicated if your code then retries with the same producer.',
  ),
  throwBoth: editorFix(
    'If the abort fails, throw both errors in an AggregateError.',
    'Check that each caller replaces the producer after that error.',
  ),

  // Error checks that are never true
  spell: editorFix('Replace with {{spelling}}.', NEW_BRANCH),
  askCause: editorFix('Check `cause.{{property}}` instead.', NEW_BRANCH),
  find: editorFix('Search the nested errors with `findBy()`.', NEW_BRANCH),
  table: editorFix('Use `{{name}}`.', NEW_BRANCH),
  removeTest: editorFix(
    'Remove the check and the code that only it guards.',
    'Records can be lost if you rely on that code, in which case correct the check instead.',
  ),

  // Calls
  await: editorFix('Add `await`.', NEW_WAIT),
  makeAsync: editorFix('Make the function async and add `await`.', NEW_WAIT),
  loop: editorFix('Replace `{{name}}` with a `for...of` loop.', NEW_LOOP),
  inTurn: editorFix('Await each send before the next.', NEW_LOOP),
  rename: editorFix('Call `{{name}}()` instead.', NEW_BRANCH),
  sendInside: editorFix(
    'Send through `{{name}}`.',
    'The record is then lost if the transaction is aborted, and duplicated if it is resent after a failed commit.',
  ),

  // Offsets and settings
  addOne: editorFix('Add one to the offset.', 'A record is lost if this is already the next offset.'),
  switchOff: editorFix(
    'Set `{{setting}}`.',
    'Records are duplicated after a restart unless you commit the offsets of every topic and record.',
  ),
  setRequired: { tier: 'unsafe', action: 'Set `{{setting}}: {{value}}`.' },
  setAll: { tier: 'unsafe', action: 'Set `{{settings}}`.' },
} satisfies Readonly<Record<string, FixKindRow>>;

export type FixKind = keyof typeof FIX_KINDS;

/** The tier of a suggestion. */
export function tierOf(kind: FixKind, { level }: Applicability): Tier {
  const { tier }: FixKindRow = FIX_KINDS[kind];
  if (tier !== 'nearly-automatic') return tier;
  return level === 'unseen-code' ? 'unsafe' : 'editor';
}

/** The template of a suggestion's title: its action, and what to check. */
export function titleOf(kind: FixKind): string {
  const { action, caution }: FixKindRow = FIX_KINDS[kind];
  return caution === undefined ? action : `${action} ${caution}`;
}

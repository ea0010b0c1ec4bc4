/*
 * Calls into other files. If an imported transaction has been analysed in its own file, the linted file
 * follows only its success and the failures of its Kafka calls. Other problems, such as a failed abort, an
 * application error or a dropped promise, are checked in that file.
 */
import { hasEnded, isActive } from '../../domain/sessions.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Closure } from '../../domain/values.ts';
import { isModelCode } from '../../project/project.ts';
import type { Frame, Invocation, Interpreter } from '../interpreter.ts';
import { runState } from '../run-state.ts';

/** Computes `Frame.codeKind` for a new call. */
export function codeKindOf(
  interpreter: Interpreter,
  { fn }: Closure,
  { frame, state, code }: Invocation,
): Frame['codeKind'] {
  if (fn.at.file === interpreter.project.linted.file) return 'linted';
  // A model, and a function that is called inside a transaction, count as part of the linted file's code.
  if (!frame || frame.codeKind === 'linted') {
    return isModelCode(fn.at) || state.sessions.some(isActive) ? 'linted' : 'imported';
  }
  const isUnawaited = fn.isAsync && !isModelCode(fn.at) && code?.isDiscarded === true && !code.isAwaited;
  return isUnawaited && !state.sessions.some(isActive) ? 'unawaited' : frame.codeKind;
}

/** The sites of the unawaited calls that a path without an error has executed. */
const unawaitedCalls = runState(() => new Set<Site>());

/**
 * Whether imported code starts this async call without awaiting it, and a path without an error has already
 * executed it. Executing it again would find nothing new.
 */
export function isUnawaitedAgain(interpreter: Interpreter, closure: Closure, call: Invocation): boolean {
  if (call.frame?.codeKind !== 'imported' || codeKindOf(interpreter, closure, call) !== 'unawaited') {
    return false;
  }
  const isKnown = unawaitedCalls(interpreter).has(call.site);
  if (call.state.errors.length === 0) unawaitedCalls(interpreter).add(call.site);
  return isKnown;
}

/** Whether imported code is running, and all transactions of the path are checked in their own files. */
export function isUnderContract(
  interpreter: Interpreter,
  { sessions }: State,
  frame: Frame | undefined,
): boolean {
  if (!frame || frame.codeKind === 'linted') return false;
  const begun = sessions.filter(({ phase }) => phase !== 'unknown');
  return begun.length > 0 && begun.every(({ begin }) => begin && interpreter.hasContract(begin));
}

/**
 * Simplifies a state that leaves an imported function to what the caller needs. Drops the application errors
 * thrown inside it after a commit, and the ended transactions other than the last one and those with an
 * error.
 */
export function applyContract(interpreter: Interpreter, state: State, frame: Frame): void {
  if (state.sessions.some(({ phase }) => phase === 'open') || !isUnderContract(interpreter, state, frame)) {
    return;
  }
  const isInImportedCall = (site: Site | undefined): boolean =>
    site?.chain.includes(frame.site) === true && site.at.file !== interpreter.project.linted.file;
  state.updateErrors((error) => {
    const isApplicationError = !error.table;
    const isDropped =
      isApplicationError && error.origins.every(({ site, commit }) => commit && isInImportedCall(site));
    return isDropped ? undefined : error;
  });

  const last = state.sessions.findLast(({ begin }) => isInImportedCall(begin));
  if (last && state.sessions.length > 1) {
    state.sessions = state.sessions.filter(
      (session) =>
        session === last ||
        !hasEnded(session) ||
        state.errors.some(({ producer }) => producer === session.producer),
    );
  }
}

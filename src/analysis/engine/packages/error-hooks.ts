/*
 * Records where an installed package passes an error that it has caught to a function of the project: a
 * callback such as `onError`, or an override. That function then decides whether the error is swallowed.
 */
import type { ErrorOrigin } from '../../domain/errors.ts';
import { reachable } from '../../domain/reachability.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import type { Value } from '../../domain/values.ts';
import { isModelCode } from '../../project/project.ts';
import { errorsIn } from '../errors/error-flow.ts';
import { writtenPath } from '../calls/logger-calls.ts';
import type { Invocation, Interpreter } from '../interpreter.ts';
import { projectCallOf } from './package-calls.ts';
import { runState } from '../run-state.ts';

interface HookCall {
  /** The error that the hook gets, with the package's handler. */
  readonly origin: ErrorOrigin;
  /** The project's function, or the call in which the project passes a library's function. */
  readonly hook: Site;
}

const hookCalls = runState(() => new Map<Site, HookCall[]>());

function hookSiteOf(
  interpreter: Interpreter,
  callee: Value,
  { state, site, frame }: Invocation,
): Site | undefined {
  if (callee.kind === 'closure') {
    const { at } = callee.fn;
    return isModelCode(at) || interpreter.project.isInstalled(at.file) ? undefined : site.beside(at);
  }
  // A library's function is a hook if the project has passed it, as in `bus.run(work, console.error)`.
  const call = projectCallOf(interpreter.project, site);
  // Walks up to the frame of the project's call, such as `bus.run(…)`, to search its arguments.
  let called = frame;
  while (called && called.site !== call) {
    called = called.parent;
  }
  return called && reachable(interpreter.values, state, called.args, 'local').has(callee) ? call : undefined;
}

export function noteErrorHook(interpreter: Interpreter, callee: Value, call: Invocation): void {
  const { state, site, args, code } = call;
  if (state.errors.length === 0 || !interpreter.project.isInstalled(site.at.file)) {
    return;
  }
  // The project may supply a logger, but a logger does not decide what becomes of the error.
  const isLogger = code !== undefined && interpreter.models.isLogger(writtenPath(call) ?? [], undefined);
  const hook = isLogger ? undefined : hookSiteOf(interpreter, callee, call);
  if (!hook) {
    return;
  }
  const passed = errorsIn(interpreter, state, args);
  for (const origin of state.errors.flatMap(({ bit, origins }) => (bit & passed ? origins : []))) {
    if (origin.handler && isWithin(site, origin.handler)) {
      hookCalls(interpreter).getOrInsert(origin.handler, []).push({ origin, hook });
    }
  }
}

/** The function of the project to which a package's handler passes an error, if there is one. */
export function errorHookOf(
  interpreter: Interpreter,
  { handler, site, mask }: ErrorOrigin,
): Site | undefined {
  const calls = handler && hookCalls(interpreter).get(handler);
  return calls?.find(({ origin }) => origin.site === site && (origin.mask & mask) !== 0n)?.hook;
}

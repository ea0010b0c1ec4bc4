/*
 * Records where an installed package passes an error that it has caught to a function of the project: a
 * callback such as `onError`, or an override. That function then decides whether the error is swallowed.
 */
import { appendTo } from '../../../support/multimap.js';
import { oncePer } from '../../../support/memoize.js';
import type { Fault } from '../../domain/errors.js';
import { reachable } from '../../domain/reachability.js';
import { isWithin, type Site } from '../../domain/sites.js';
import type { Value } from '../../domain/values.js';
import { isModelCode } from '../../project/project.js';
import { errorsIn } from '../error-flow.js';
import { writtenPath } from '../calls/logger-calls.js';
import type { Invocation, Machine } from '../machine.js';
import { projectCallOf } from './package-calls.js';

interface HookCall {
  /** The error that the hook gets, with the package's handler. */
  readonly fault: Fault;
  /** The project's function, or the call in which the project passes a library's function. */
  readonly hook: Site;
}

const hookCalls = oncePer<Machine, [], Map<Site, HookCall[]>>(() => new Map());

function hookSiteOf(m: Machine, callee: Value, { state, site, frame }: Invocation): Site | undefined {
  if (callee.kind === 'closure') {
    const { at } = callee.fn;
    return isModelCode(at) || m.project.isInstalled(at.file) ? undefined : site.beside(at);
  }
  // `bus.run(work, console.error)`
  const call = projectCallOf(m.project, site);
  let called = frame;
  while (called && called.site !== call) {
    called = called.parent;
  }
  return called && reachable(m.values, state, called.args, 'local').has(callee) ? call : undefined;
}

export function noteErrorHook(m: Machine, callee: Value, call: Invocation): void {
  const { state, site, args, code } = call;
  if (state.errors.length === 0 || !m.project.isInstalled(site.at.file)) {
    return;
  }
  // The project may supply a logger, but that is not asked what to do.
  const isLogger = code !== undefined && m.models.isLogger(writtenPath(call) ?? [], undefined);
  const hook = isLogger ? undefined : hookSiteOf(m, callee, call);
  if (!hook) {
    return;
  }
  const passed = errorsIn(m, state, args);
  for (const fault of state.errors.flatMap(({ bit, faults }) => (bit & passed ? faults : []))) {
    if (fault.handler && isWithin(site, fault.handler)) {
      appendTo(hookCalls(m), fault.handler, { fault, hook });
    }
  }
}

/** The function of the project to which a package's handler passes an error, if there is one. */
export function errorHookOf(m: Machine, { handler, site, mask }: Fault): Site | undefined {
  const calls = handler && hookCalls(m).get(handler);
  return calls?.find(({ fault }) => fault.site === site && (fault.mask & mask) !== 0n)?.hook;
}

/* Records the calls of unknown code that may do a transaction's work, repeat it or handle its errors. */
import type { CheckContext } from '../../checks/check.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import { isOfTransaction } from '../../domain/errors.ts';
import { contentsOf } from '../../domain/heap.ts';
import { reachable } from '../../domain/reachability.ts';
import { isActive, type Session } from '../../domain/sessions.ts';
import type { Site } from '../../domain/sites.ts';
import { isCallable, libraryNameOf, nameIn, ownersOf, type Value } from '../../domain/values.ts';
import type { Invocation, Interpreter } from '../../engine/interpreter.ts';
import { isCallResult } from '../../engine/promises.ts';
import { isRelevant } from '../../engine/calls/relevant-calls.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { isCallersOutcome } from '../../ir/uses.ts';
import type { Observer } from '../../kafka/events.ts';
import { isModelCode } from '../../project/project.ts';
import { lineKeyOf } from '../line-key.ts';
import type { Escape } from '../../result.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';

/**
 * Whether a call gets a transaction, or a function that uses it. A service that holds the producer does not
 * count.
 */
const getsTransaction = (interpreter: Interpreter, { state, args }: Invocation, handle: Value): boolean =>
  args.some((arg) =>
    // For an instance of a class, only its own fields are searched.
    state.get(arg)?.prototype
      ? contentsOf(state.heap.get(arg)).includes(handle)
      : [...reachable(interpreter.values, state, [arg], 'data')].some(
          (part) => part === handle || isRelevant(interpreter, part),
        ),
  );

/** The function behind a closure, a bound function, or a term that names one by its file and offset. */
function functionOf(interpreter: Interpreter, value: Value): IrFunction | undefined {
  if (value.kind === 'bound') return functionOf(interpreter, value.target);
  if (value.kind === 'closure') return value.fn;
  const [, file, start] = /^(.*):(\d+)$/.exec(nameIn(value, 'function') ?? '') ?? [];
  return file
    ? interpreter.project.moduleOf(file)?.functions.findLast(({ at }) => at.start === Number(start))
    : undefined;
}

const SERVER_METHODS: readonly string[] = ['listen', 'close', 'on', 'once'];

/**
 * The function that a call may run for its caller: a generator, `limiter.schedule(() => publish())`, or
 * `new Breaker(publish).fire(record)`.
 */
function wrappedBy(
  interpreter: Interpreter,
  callee: Value,
  { args, code, frame }: Invocation,
): IrFunction | undefined {
  if (callee.kind === 'closure') return callee.fn.isGenerator ? callee.fn : undefined;
  if (!code || !frame || code.form === 'new' || args.every(({ kind }) => kind === 'constant')) {
    return undefined;
  }
  // `createServer(handler).listen(port)` gets none of the handler's errors.
  if (SERVER_METHODS.includes(code.path.at(-1) ?? '')) return undefined;

  const given = args.flatMap((arg) => functionOf(interpreter, arg) ?? []);
  // The arguments with which the callee's object was made: `publish` in `new Breaker(publish)`
  const held =
    given.length > 0
      ? []
      : ownersOf(callee).flatMap((owner) => (owner.kind === 'term' ? owner.args.slice(1) : []));
  const wrapped = [
    ...given.filter(({ parameters }) => parameters.length === 0),
    ...held.flatMap((value) => functionOf(interpreter, value) ?? []),
  ].find((fn) => interpreter.project.isTransacting(fn));
  // The call matters only if its caller may see the function's errors.
  if (!wrapped || code.isAwaited) return wrapped;
  if (code.isDiscarded) return undefined;

  const { fn } = frame.closure;
  const mayUseOutcome = fn.names.has('catch') || isCallable(args[0]) || isCallersOutcome(code, fn);
  return mayUseOutcome ? wrapped : undefined;
}

/**
 * Whether an unknown call may work in the open transaction without being given it, as `await hooks.run()`
 * may. A library's function, a call after an error and a call that is not awaited do not count.
 */
const mayWorkInTransaction = (callee: Value, { state, code }: Invocation): boolean =>
  libraryNameOf(callee) === undefined && state.errors.length === 0 && code?.isAwaited !== false;

export const recordEscapes = ({ interpreter }: CheckContext, escapes: Map<Site, Escape>): Observer => {
  /**
   * The calls that get only callbacks, none of which has been seen to use the transaction. The engine runs
   * them, because a name such as `close` in their code may be the client's.
   */
  const unconfirmed = new Map<Site, Escape>();
  const confirm = ({ chain }: Site): void => {
    for (const site of chain) {
      const escape = unconfirmed.get(site);
      if (escape) escapes.set(site, escape);
    }
  };

  function escapeAt(
    callee: Value,
    { site, code }: Invocation,
    begin: Site | undefined,
  ): Omit<Escape, 'isPassed'> {
    const library = libraryNameOf(callee);
    return {
      at: userSite(site).at,
      begin: begin && lineKeyOf(userSite(begin).at),
      callee: isModelCode(site.at) || isCallResult(callee) ? undefined : code?.path.at(-1),
      // A library's name is `package:export`. For `bus.events.emit`, the last owner is `bus`.
      specifier: library?.split(':').at(-2) ?? nameIn(ownersOf(callee).at(-1), 'import'),
      wrapped: undefined,
      isFromCaller: interpreter.entry?.kind === 'exported' && library === undefined,
    };
  }

  function noteCallInTransaction(callee: Value, call: Invocation, { begin, handle }: Session): void {
    // The call was followed in an earlier iteration, which has left its transaction open.
    if (begin?.chain.includes(call.site)) return;
    const isPassed = getsTransaction(interpreter, call, handle);
    if (!isPassed && !mayWorkInTransaction(callee, call)) return;

    const escape = { ...escapeAt(callee, call, begin), isPassed };
    const data = call.args.filter((arg) => !isCallable(arg));
    const isOnlyInCallbacks = isPassed && !getsTransaction(interpreter, { ...call, args: data }, handle);
    if (isOnlyInCallbacks) unconfirmed.set(call.site, escape);
    else escapes.set(call.site, escape);
  }

  function noteCallOutsideTransaction(callee: Value, call: Invocation): void {
    const wrapped = wrappedBy(interpreter, callee, call)?.at;
    if (!wrapped) return;
    escapes.set(call.site, {
      ...escapeAt(callee, call, undefined),
      isPassed: true,
      wrapped,
      isFromCaller: false,
    });
  }

  return {
    operation({ call, site }) {
      if (isOfTransaction(call)) confirm(site);
    },
    // A server calls its handler for each request, and not for the code that has registered it.
    exit({ entry }) {
      if (behaviourOf(entry).overlap !== 'requests') return;
      for (const [site, { wrapped }] of escapes) {
        if (wrapped === interpreter.coverage.current.at) escapes.delete(site);
      }
    },
    calledUnknown(callee, call, isWrapper) {
      if (escapes.has(call.site) || (callee.kind === 'closure' && !callee.fn.isGenerator)) return;
      const session = call.state.sessions.find(isActive);
      if (session) noteCallInTransaction(callee, call, session);
      else if (!isWrapper) noteCallOutsideTransaction(callee, call);
    },
  };
};

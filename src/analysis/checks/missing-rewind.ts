/*
 * After an error, a transaction that carries consumed offsets is aborted and the next record is taken, so that the next commit skips the
 * aborted input. If `resolveOffset` has passed that input, the next record is taken even after a throw.
 * Silent if the handler moves or stops the consumer, sends a dead letter that is not aborted, or calls unknown code.
 */
import { has, newStatus, Status, type ErrorRecord, type Fault } from '../domain/errors.js';
import { hasEnded, isActive } from '../domain/sessions.js';
import { isWithin, rootOf, type Site } from '../domain/sites.js';
import { newMark, type State } from '../domain/state.js';
import { shapeOf } from '../domain/values.js';
import { traitsOf } from '../engine/entry-kinds.js';
import { caughtErrors, mark } from '../engine/error-flow.js';
import { reactionsTo } from '../engine/reactions.js';
import { STOPPED } from '../engine/second-call.js';
import { kindOf } from '../kafka/api.js';
import { isBatchHandler } from '../kafka/batches.js';
import type { ClientCall, OperationEvent } from '../kafka/events.js';
import { hasAdvanced } from '../kafka/records.js';
import { isInRunner } from '../kafka/runner.js';
import { about, certainFaults, type Check } from './check.js';

/** The consumer may have been rewound since the error. */
export const REWOUND = newStatus();

/** The path has resolved an offset of its batch that no transaction has committed. */
const RESOLVED = newMark();

/** The path has aborted a transaction together with its dead letter, and has not rewound since. */
const DISCARDED = newMark();

/** The methods of a consumer that leave its position alone. */
const READ_ONLY: ReadonlySet<string> = new Set([
  'position',
  'assignments',
  'assignment',
  'committed',
  'isConnected',
  'logger',
  'pause',
  'resume',
]);

/** The faults of an error that was followed by an abort, and by nothing that may rewind the consumer or end its work. */
function abortedFaults(state: State, error: ErrorRecord): Fault[] {
  const { abort } = error;
  // A new producer does not move the consumer back, but one that is only closed consumes nothing more.
  const isShutDown =
    (state.marks & STOPPED) !== 0 ||
    (has(error, Status.Recovered) && !isInRunner(abort) && state.sessions.every(({ isClosed }) => isClosed));
  return !abort || isShutDown || has(error, REWOUND | Status.Reused) || state.errors.length > 1
    ? []
    : certainFaults(error, error.table?.raised);
}

export const missingRewind: Check = ({ m, report }) => {
  /** The call that sends offsets in the transaction of each begin. */
  const offsets = new Map<Site | undefined, OperationEvent>();
  const suspects: { readonly fault: Fault; readonly abort: Site }[] = [];
  /** The first call of `resolveOffset` in the transaction of each begin, or outside of any under each entry point. */
  const resolves = new Map<Site, ClientCall>();
  /** The faults with which a handler ends after such a call. */
  const passed: Fault[] = [];
  /** The begin under each entry point, if it has one that runs once. */
  const onlyBegins = new Map<Site, Site | undefined>();
  /** An offset that is resolved before the begin is the transaction's only if that is for the whole batch. */
  const resolveBefore = ({ begin }: Fault): ClientCall | undefined =>
    begin &&
    (resolves.get(begin) ??
      (offsets.has(begin) && onlyBegins.get(rootOf(begin)) === begin
        ? resolves.get(rootOf(begin))
        : undefined));
  /** The handlers that send a record of their own, presumably a dead letter. */
  const sending = new Set<Site | undefined>();
  /** The variants of each origin after which some path rewinds. A path that does not may have found nothing to rewind. */
  const rewound = new Map<Site, bigint>();
  const rewind = (state: State, at: Site, isSeek = false): void => {
    mark(state, caughtErrors(state), REWOUND);
    state.marks &= ~DISCARDED;
    for (const { site, mask, handler } of state.errors.flatMap(({ faults }) => faults))
      if (isSeek || (handler && isWithin(at, handler))) rewound.set(site, (rewound.get(site) ?? 0n) | mask);
  };
  const judge = (state: State, error: ErrorRecord): void => {
    const { abort } = error;
    if (abort && has(error, Status.Caught) && !has(error, Status.Surfaced | Status.Stored))
      for (const fault of abortedFaults(state, error)) suspects.push({ fault, abort });
  };
  const isUnhandled = (fault: Fault): boolean =>
    (fault.mask & ~(rewound.get(fault.site) ?? 0n)) !== 0n &&
    !sending.has(fault.handler) &&
    reactionsTo(m, fault).length === 0;
  const resolve = (call: ClientCall): void => {
    const { state, site } = call.invocation;
    // In a handler it skips the record on purpose.
    if (state.errors.length > 0) rewind(state, site);
    else if (isBatchHandler(m.entry) && !state.sessions.some(hasEnded)) {
      state.marks |= RESOLVED;
      const scope = state.sessions.find(isActive)?.begin ?? rootOf(site);
      if (!resolves.has(scope)) resolves.set(scope, call);
    }
  };
  /** For each begin, the fault whose handler has sent a dead letter in that transaction. The send ends an error of the application's own. */
  const letters = new Map<Site | undefined, Fault>();
  let discarded: (typeof suspects)[number] | undefined;
  const followLetter = ({ operation, state, site, session }: OperationEvent): void => {
    const fault = letters.get(session.begin);
    if (operation !== 'abort' || state.errors.length > 0 || !fault?.handler || !isWithin(site, fault.handler))
      return;
    state.marks |= DISCARDED;
    discarded = { fault, abort: site };
  };
  return {
    operation(event) {
      followLetter(event);
      const { operation, session, state, site, invocation } = event;
      if (operation === 'sendOffsets' && session.begin) offsets.set(session.begin, event);
      if (operation !== 'begin') return;
      const root = rootOf(site);
      const isOnly = !invocation.isInLoop && (!onlyBegins.has(root) || onlyBegins.get(root) === site);
      onlyBegins.set(root, isOnly ? site : undefined);
      if (session.phase === 'committed') state.marks &= ~RESOLVED;
    },
    // A new consumer starts from the committed offsets.
    createdConsumer({ state, site }) {
      rewind(state, site);
    },
    escaped(state, values, site) {
      if (state.errors.length > 0 && [...values].some((value) => shapeOf(value)?.is === 'client'))
        rewind(state, site);
    },
    called(call) {
      const { method, name, receiver } = call;
      const { state, site } = call.invocation;
      if (method.role === 'resolve-offset') resolve(call);
      // Whatever a handler does to the consumer but read on may be the rewind: a seek, a new assignment or stream.
      if (kindOf(receiver) === 'consumer' && method.record === undefined && !READ_ONLY.has(name))
        rewind(state, site, name === 'seek');
      if (method.operation !== 'send' && method.role !== 'outside-send') return;
      const open = method.membership === 'join' ? state.sessionOf(call.producer)?.begin : undefined;
      for (const { loop, abort, faults } of state.errors)
        for (const fault of loop ? [] : faults)
          if (open && open === fault.begin && !abort) letters.set(open, fault);
          else sending.add(fault.handler);
    },
    abandoned(state, error) {
      if (hasAdvanced(error)) judge(state, error);
    },
    exit({ state, kind, entry }) {
      if ((kind === 'return' || kind === 'throw') && state.marks & RESOLVED)
        for (const error of state.errors) passed.push(...abortedFaults(state, error));
      if (kind !== 'return' || !traitsOf(entry).consumes) return;
      for (const error of state.errors) if (!error.loop) judge(state, error);
      if (discarded && state.errors.length === 0 && (state.marks & (DISCARDED | STOPPED)) === DISCARDED)
        suspects.push(discarded);
    },
    finish() {
      for (const call of new Set(passed.filter(isUnhandled).flatMap((fault) => resolveBefore(fault) ?? []))) {
        const { site } = call.invocation;
        report({ kind: 'early-resolve', site, client: call.client, operation: 'abort', call: site });
      }
      for (const { fault, abort } of suspects) {
        const sent = offsets.get(fault.begin);
        if (!sent || !fault.handler || !isUnhandled(fault)) continue;
        report({
          ...about(sent),
          kind: 'missing-rewind',
          detail: letters.get(fault.begin)?.handler === fault.handler ? 'dead-letter' : '',
          site: fault.handler,
          offender: abort,
          related: abort,
          fault,
        });
      }
    },
  };
};

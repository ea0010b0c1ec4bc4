/*
 * Rule: require-rewind-after-abort
 *
 * Reports a consumer that aborts a transaction with offsets and goes on to the next record, so that the next
 * commit skips the aborted input. If `resolveOffset` was already called for that input, it is skipped even
 * when the handler throws. Reports nothing if the handler seeks or stops the consumer, sends a dead letter
 * that is not aborted, or calls unknown code.
 *
 * Reported, in eachMessage:
 *   await tx.sendOffsets(nextOffsets);
 *   try { await validate(message); } catch { return tx.abort(); }
 *   await tx.commit();
 * Accepted:
 *   await tx.sendOffsets(nextOffsets);
 *   try { await validate(message); } catch (error) { await tx.abort(); throw error; }
 *   await tx.commit();
 */
import { has, newStatus, Status, STORED, type ErrorRecord, type Fault } from '../../domain/errors.js';
import { hasEnded, isActive } from '../../domain/sessions.js';
import { isWithin, rootOf, type Site } from '../../domain/sites.js';
import { newMark, type State } from '../../domain/state.js';
import { shapeOf, type Value } from '../../domain/values.js';
import { isSubset } from '../../domain/variants.js';
import { traitsOf } from '../../engine/entry-points/entry-kinds.js';
import { caughtErrors, mark } from '../../engine/error-flow.js';
import { kindOf } from '../../kafka/api.js';
import { isBatchHandler } from '../../kafka/batches.js';
import type { ClientCall, OperationEvent } from '../../kafka/events.js';
import { hasAdvanced } from '../../kafka/records.js';
import { isInRunner } from '../../kafka/runner.js';
import { about, certainFaults, type Check } from '../check.js';
import { excuseAt, type Excuse } from '../excuse.js';
import type { Fates } from '../queries/fates/fates.js';

/** The consumer may have been rewound since the error. */
export const REWOUND = newStatus();

/** A consumer with the Java client's API has been polled since the error. */
const POLLED = newStatus();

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

/**
 * The faults of an error that was followed by an abort, and by nothing that may stop the consumer.
 */
function abortedFaults(fates: Fates, state: State, error: ErrorRecord): Fault[] {
  const { abort } = error;
  // Replacing the producer does not rewind the consumer. But a program that has only closed its producers is
  // shutting down.
  const isShutDown =
    fates.isStopping(state) ||
    (has(error, Status.ClosedOrReplaced) &&
      !isInRunner(abort) &&
      state.sessions.every(({ isClosed }) => isClosed));
  return !abort || isShutDown || has(error, Status.Reused) || state.errors.length > 1
    ? []
    : certainFaults(error, error.table?.raised);
}

export const missingRewind: Check = ({ m, report, fates }) => {
  /** The call that sends offsets in the transaction of each begin. */
  const offsets = new Map<Site | undefined, OperationEvent>();
  const suspects: { readonly fault: Fault; readonly abort: Site; readonly error?: ErrorRecord }[] = [];
  /**
   * The first call of `resolveOffset` in each transaction, keyed by its begin. A call outside any transaction
   * is keyed by its entry point.
   */
  const resolves = new Map<Site, ClientCall>();
  /**
   * The faults with which a batch handler returns or throws after it has called `resolveOffset` and then
   * aborted.
   */
  const passed: Fault[] = [];
  /** For each entry point, its begin, if it has only one and that is not in a loop. */
  const onlyBegins = new Map<Site, Site | undefined>();
  /**
   * The `resolveOffset` call for the input of a failed transaction. A call before the begin counts only if
   * one transaction covers the whole batch.
   */
  const resolveBefore = ({ begin }: Fault): ClientCall | undefined =>
    begin &&
    (resolves.get(begin) ??
      (offsets.has(begin) && onlyBegins.get(rootOf(begin)) === begin
        ? resolves.get(rootOf(begin))
        : undefined));
  /** The handlers that send a record of their own, presumably a dead letter. */
  const sending = new Map<Site | undefined, Site>();
  /**
   * For each failed operation, the variants after which some path rewinds. One path is enough, since the
   * others may have had nothing to rewind.
   */
  const rewound = new Map<Site, bigint>();
  /** For each failed operation, a call on its paths that may rewind. */
  const rewinds = new Map<Site, Site>();
  /** The unknown objects that have the Java consumer's `groupMetadata()`. */
  const javaConsumers = new Set<Value | undefined>();
  const rewind = (state: State, at: Site, isSeek = false): void => {
    mark(state, caughtErrors(state), REWOUND);
    state.marks &= ~DISCARDED;
    for (const { site, mask, handler } of state.errors.flatMap(({ faults }) => faults)) {
      if (isSeek || !rewinds.has(site)) rewinds.set(site, at);
      if (isSeek || (handler && isWithin(at, handler))) rewound.set(site, (rewound.get(site) ?? 0n) | mask);
    }
  };
  const judge = (state: State, error: ErrorRecord): void => {
    const { abort } = error;
    if (abort && has(error, Status.Caught) && !has(error, Status.Surfaced | STORED)) {
      for (const fault of abortedFaults(fates, state, error)) suspects.push({ fault, abort, error });
    }
  };
  const excuseOf = (fault: Fault, error?: ErrorRecord): Excuse | undefined => {
    const isRewound =
      (error !== undefined && has(error, REWOUND)) || isSubset(fault.mask, rewound.get(fault.site) ?? 0n);
    return (
      excuseAt(isRewound && rewinds.get(fault.site), 'rewind') ??
      excuseAt(sending.get(fault.handler), 'dead-letter') ??
      fates.signalOf(fault) ??
      // A restart continues from the committed offsets. A new producer does not.
      (error && fates.excuseOf(error, fault, (fate) => fate !== 'exits'))
    );
  };
  const resolve = (call: ClientCall): void => {
    const { state, site } = call.invocation;
    // After an error, `resolveOffset` skips the record on purpose, which is as good as a rewind.
    if (state.errors.length > 0) {
      rewind(state, site);
    } else if (isBatchHandler(m.entry) && !state.sessions.some(hasEnded)) {
      state.marks |= RESOLVED;
      const scope = state.sessions.find(isActive)?.begin ?? rootOf(site);
      if (!resolves.has(scope)) resolves.set(scope, call);
    }
  };
  /**
   * For each begin, the fault whose handler has sent a dead letter in that same transaction. It is kept here
   * because the send removes an error of the application's own from the state.
   */
  const deadLetters = new Map<Site | undefined, Fault>();
  let discarded: (typeof suspects)[number] | undefined;
  const trackDeadLetter = ({ operation, state, site, session }: OperationEvent): void => {
    const fault = deadLetters.get(session.begin);
    if (
      operation !== 'abort' ||
      state.errors.length > 0 ||
      !fault?.handler ||
      !isWithin(site, fault.handler)
    ) {
      return;
    }
    state.marks |= DISCARDED;
    discarded = { fault, abort: site };
  };
  return {
    operation(event) {
      trackDeadLetter(event);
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
      if (state.errors.length > 0 && [...values].some((value) => shapeOf(value)?.is === 'client')) {
        rewind(state, site);
      }
    },
    // The consumer of a wrapper is known only by the methods that it shares with the clients.
    calledUnknown(_callee, { state, site, code, receiver }) {
      const method = code?.path.at(-1);
      if (method?.startsWith('seek')) rewind(state, site, true);
      if (method === 'groupMetadata') javaConsumers.add(receiver);
      if (method === 'poll' && javaConsumers.has(receiver)) mark(state, caughtErrors(state), POLLED);
    },
    called(call) {
      const { method, name, receiver } = call;
      const { state, site } = call.invocation;
      if (method.role === 'resolve-offset') resolve(call);
      // Any call on the consumer that does more than read may be the rewind, such as a seek, a new assignment
      // or a new stream.
      if (kindOf(receiver) === 'consumer' && method.record === undefined && !READ_ONLY.has(name)) {
        rewind(state, site, name === 'seek');
      }
      if (method.operation !== 'send' && method.role !== 'outside-send') return;
      const open = method.membership === 'join' ? state.sessionOf(call.producer)?.begin : undefined;
      for (const { loop, abort, faults } of state.errors) {
        for (const fault of loop ? [] : faults) {
          if (open && open === fault.begin && !abort) deadLetters.set(open, fault);
          else sending.set(fault.handler, site);
        }
      }
    },
    abandoned(state, error) {
      if (hasAdvanced(error) || has(error, POLLED)) judge(state, error);
    },
    exit({ state, kind, entry }) {
      if ((kind === 'return' || kind === 'throw') && state.marks & RESOLVED) {
        for (const error of state.errors) {
          if (!has(error, REWOUND)) passed.push(...abortedFaults(fates, state, error));
        }
      }
      if (kind !== 'return' || !traitsOf(entry).consumes) return;
      for (const error of state.errors) if (!error.loop) judge(state, error);
      if (discarded && state.errors.length === 0 && state.marks & DISCARDED && !fates.isStopping(state)) {
        suspects.push(discarded);
      }
    },
    finish() {
      const unhandled = passed.filter((fault) => !excuseOf(fault));
      for (const call of new Set(unhandled.flatMap((fault) => resolveBefore(fault) ?? []))) {
        const { site } = call.invocation;
        report({ kind: 'early-resolve', site, client: call.client, operation: 'abort', call: site });
      }
      for (const { fault, abort, error } of suspects) {
        const sent = offsets.get(fault.begin);
        if (!sent || !fault.handler) continue;
        report({
          ...about(sent),
          kind: 'missing-rewind',
          detail: deadLetters.get(fault.begin)?.handler === fault.handler ? 'dead-letter' : 'next-record',
          site: fault.handler,
          offender: abort,
          related: abort,
          fault,
          unless: () => excuseOf(fault, error),
        });
      }
    },
  };
};

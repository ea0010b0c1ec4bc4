/*
 * Rule: valid-operation-order
 *
 * A handler aborts, and the program goes on to send without beginning another transaction.
 *
 * Reported, with Confluent's client:
 *   await producer.transaction();
 *   for (const record of records) {
 *     try { await producer.send(record); }
 *     catch (error) { if (error.code !== ABORTABLE) throw error; await producer.abort(); }
 *   }
 * Accepted:
 *   await producer.transaction();
 *   try { for (const record of records) await producer.send(record); }
 *   catch (error) {
 *     await producer.abort();
 *     throw error;
 *   }
 */
import type { Site } from '../../domain/sites.js';
import { newMark } from '../../domain/state.js';
import { Flag, hasFlag, type Value } from '../../domain/values.js';
import type { OperationEvent } from '../../kafka/events.js';
import { about, certainFaults, type Check } from '../check.js';

/** Since its abort, the path has passed an undecided test that may have detected that abort. */
const GUARDED = newMark();

/** The path has aborted in a client's callback, and has awaited nothing since. */
const IN_CALLBACK = newMark();

/**
 * Whether an operation waits for an abort. The engine runs callbacks and async functions at once, so in
 * `records.map(sendOrAbort)` it reaches the first abort before the second send, although the program does
 * not.
 */
const waitsFor = (abort: Site, { state, site }: OperationEvent): boolean =>
  site.chain.includes(abort) || (!(state.marks & IN_CALLBACK) && state.pending.length === 0);

/** Whether a test reads state that the analysis does not know, as `this.isOpen` or `isOpen()` may. */
const mayDetectAbort = (test: Value): boolean =>
  test.kind === 'term' &&
  test.taint === 0 &&
  (hasFlag(test, Flag.Local | Flag.Shared) || test.roots.at(-1)?.op === 'call');

export const sendAfterAbort: Check = ({ fates, report }) => {
  /**
   * The aborts after which some path begins again. An undecided test, such as `count % 100 === 0`, may always
   * choose that path.
   */
  const restarted = new Set<Site>();
  const judge = (event: OperationEvent): void => {
    const { operation, state, session } = event;
    const { phase, end, isEscaped, isClosed } = session;
    if (phase !== 'aborted' || !end || isEscaped || isClosed) return;
    if (operation === 'begin') restarted.add(end);
    if ((operation !== 'send' && operation !== 'sendOffsets') || state.marks & GUARDED) return;
    if (fates.isStopping(state)) return;
    for (const error of state.errors) {
      for (const fault of error.abort === end && waitsFor(end, event) ? certainFaults(error) : []) {
        report({
          ...about(event),
          kind: 'invalid-order',
          detail: 'after-abort',
          related: end,
          fault,
          unless: () => restarted.has(end) || fates.possibleExitAfter(fault),
        });
      }
    }
  };
  return {
    branched(state, test, { loopExit }) {
      if (!loopExit && mayDetectAbort(test) && state.sessions.some(({ phase }) => phase === 'aborted')) {
        state.marks |= GUARDED;
      }
    },
    operation(event) {
      judge(event);
      const { operation, state } = event;
      if (operation === 'begin') state.marks &= ~GUARDED;
      if (operation === 'abort' && state.errors.some(({ table }) => table?.style === 'callback')) {
        state.marks |= IN_CALLBACK;
      }
    },
    awaited(state) {
      state.marks &= ~IN_CALLBACK;
    },
  };
};

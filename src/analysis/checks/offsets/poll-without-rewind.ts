/*
 * Rule: require-rewind-after-abort
 *
 * Reports a loop with the Java client's API that aborts a transaction with offsets and polls again, so that
 * the next commit skips the aborted records. There are many ways to rewind or to keep records, so it reports
 * only a path that it understands in full: the loop keeps nothing of a batch, and between the failure and the
 * next poll it only aborts, replaces its producer, logs, counts, alerts, waits and asks questions.
 *
 * Reported, in a poll loop:
 *   try { await transactBatch(records); }
 *   catch (error) { if (!isAbortable(error)) throw error; await producer.abortTransaction(); }
 * Accepted:
 *   try { await transactBatch(records); }
 *   catch (error) {
 *     if (!isAbortable(error)) throw error;
 *     await producer.abortTransaction();
 *     for (const partition of records.partitions()) consumer.seek(partition, firstOffsetOf(partition));
 *   }
 */
import { profileOf } from '../../../clients/index.ts';
import { has, newStatus, Status, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { isNullish, shapeOf, type Value } from '../../domain/values.ts';
import { isSubset } from '../../domain/variants.ts';
import { consumerPolledBy, isConsumer } from '../../kafka/consumers/polled-consumers.ts';
import { errorsWhere, mark } from '../../engine/errors/error-flow.ts';
import type { Interpreter, Invocation } from '../../engine/interpreter.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { looksLikeProducerCreation } from '../../name-guesses/clients.ts';
import { about, type Check } from '../check.ts';
import { isScalar, KeptBatches } from './kept-batches.ts';
import { onlyObserves } from '../records/effects.ts';
import { abortedOrigins } from './aborted-origins.ts';
import { soleErrorOfAnyKind } from '../queries/sole-error.ts';

/** The path has polled since the error. */
const POLLED = newStatus();
/** Before that, it has done something that may make up for the abort. */
const MAY_MAKE_UP = newStatus();

/** An error after which a loop polls again, without anything that may make up for the abort. */
interface Suspect {
  readonly error: ErrorRecord;
  readonly origin: ErrorOrigin;
  readonly loop: Site;
}

function notePossibleRemedy(state: State): void {
  const beforePoll = errorsWhere(state, (error) => !has(error, POLLED));
  mark(state, beforePoll, MAY_MAKE_UP);
}

/** Whether a call only observes, or creates a producer. `waitForRewind(consumer)` may do more. */
function isHarmless(interpreter: Interpreter, callee: Value, call: Invocation): boolean {
  const { code, args, isNew = false } = call;
  const name = code?.path.at(-1) ?? '';
  const isCreation = looksLikeProducerCreation(name, isNew) || name === 'producer';
  return (isCreation || onlyObserves(callee, call)) && !args.some((arg) => isConsumer(interpreter, arg));
}

/** Whether a written value can tell other code nothing but a count. It may react to `mustRewind = true`. */
const isCount = (value: Value): boolean =>
  value.kind === 'constant' ? typeof value.value === 'number' : isScalar(value);

/** Whether a write stores a new producer, or clears the variable of one that has been closed. */
const isReplacement = ({ errors }: State, value: Value): boolean =>
  shapeOf(value)?.is === 'client' ||
  (isNullish(value) && errors.some((error) => has(error, Status.ClosedOrReplaced)));

export const pollWithoutRewind: Check = ({ interpreter, report, fates, records }) => {
  const batches = new KeptBatches(interpreter);
  /** The polls that a path without an error makes. Nothing is recorded before the first. */
  const polls = new Set<Site>();
  /** The unknown calls that are made without a failure too. */
  const usualCalls = new Set<Site>();
  /** The call that sends offsets in the transaction of each begin. */
  const offsets = new Map<Site | undefined, OperationEvent>();
  const suspects: Suspect[] = [];
  /**
   * For each failed operation, the variants after which some path may make up for the abort. One path is
   * enough, since the others may have had nothing to rewind.
   */
  const remedied = new Map<Site, bigint>();
  /** The project's own consumer advances only after a commit: `consumer.position = records.end`. */
  let advancesAfterCommit = false;

  function noteRemedied({ origins }: ErrorRecord): void {
    for (const { site, mask } of origins) remedied.set(site, (remedied.get(site) ?? 0n) | mask);
  }

  function judgeFirstPoll(state: State, error: ErrorRecord, site: Site): void {
    const { loop } = error;
    const isNextIteration = loop && isWithin(site, loop) && polls.has(site);
    if (!isNextIteration || has(error, MAY_MAKE_UP)) {
      noteRemedied(error);
    } else if (has(error, Status.Caught)) {
      for (const origin of abortedOrigins(fates, state, error)) suspects.push({ error, origin, loop });
    }
  }

  function notePoll({ state, site }: Invocation): void {
    if (state.errors.length === 0) polls.add(site);
    const error = soleErrorOfAnyKind(state);
    if (error && !has(error, POLLED)) judgeFirstPoll(state, error, site);
    mark(state, ~0, POLLED);
  }

  function noteOtherCall({ state, site }: Invocation): void {
    if (state.isOnSuccessPath) usualCalls.add(site);
    notePossibleRemedy(state);

    // The rewind may follow the next poll: `if (failures > 0) { await restore(); continue; }`.
    const error = soleErrorOfAnyKind(state);
    const isAfterPoll = error?.loop && has(error, POLLED) && isWithin(site, error.loop);
    if (isAfterPoll && !usualCalls.has(site)) noteRemedied(error);
  }

  return {
    operation(event) {
      const { state, operation, payload, site, session, client } = event;
      if (polls.size === 0 || operation === 'abort' || !profileOf(client).consumer?.isPolled) return;
      if (operation === 'sendOffsets' && session.begin) offsets.set(session.begin, event);
      if (operation === 'send' && payload) batches.noteSend(state, payload, site);
      if (operation !== 'close' && operation !== 'init') notePossibleRemedy(state);

      // Another transaction before the next poll repeats the batch, or sends a dead letter.
      const error = soleErrorOfAnyKind(state);
      if (operation === 'begin' && error && !has(error, POLLED)) noteRemedied(error);
    },
    calledUnknown(callee, call) {
      if (consumerPolledBy(callee, call)) {
        notePoll(call);
      } else if (polls.size > 0 && !isHarmless(interpreter, callee, call)) {
        batches.noteCall(callee, call);
        noteOtherCall(call);
      }
    },
    assigned(state, value, variable, position) {
      if (polls.size === 0 || isReplacement(state, value)) return;
      batches.noteAssignment(state, value, variable, position);
      if (!isCount(value) && value.taint === 0) notePossibleRemedy(state);
    },
    retained(state, value, target, site) {
      if (polls.size === 0 || isReplacement(state, value)) return;
      batches.noteElement(state, value, target, site);
      // The project's own consumer may rewind with a number: `this.position = this.committed`.
      const isOnConsumer = isConsumer(interpreter, target);
      advancesAfterCommit ||= isOnConsumer && state.isOnSuccessPath && state.hasCommitted;
      const isInformation = isCount(value) || value.taint !== 0; // as in `health.lastError = error`
      if (!isInformation || state.get(target)?.keys || isOnConsumer) notePossibleRemedy(state);
    },
    finish() {
      if (advancesAfterCommit) return;
      for (const { error, origin, loop } of suspects) {
        const { abort } = error;
        const sent = offsets.get(origin.begin);
        if (!sent || !origin.handler) continue; // the transaction has no offsets, or no handler went on
        if (batches.areKeptBy(loop) || isSubset(origin.mask, remedied.get(origin.site) ?? 0n)) continue;
        report({
          ...about(sent),
          kind: 'missing-rewind',
          detail: abort ? 'next-poll' : 'poll-after-close',
          site: origin.handler,
          offender: abort,
          related: abort,
          origin,
          unless: () => records.silenceReasonOf(error, origin),
        });
      }
    },
  };
};

/*
 * Rule: no-parallel-sends
 *
 * A send starts while another of its transaction is pending, with a client that then mixes up their sequence
 * numbers. Or the client merges the requests of overlapping calls: those that add an offset, or that send to
 * different partitions. Only different topics show that the partitions differ.
 *
 * Missed: sends through a limiter or a queue whose concurrency is unknown.
 *
 * Reported:
 *   await Promise.all(records.map((record) => tx.send(record)));
 * Accepted:
 *   for (const record of records) await tx.send(record);
 */
import { profileOf, type ClientId } from '../../../clients/index.ts';
import type { OperationCall } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import type { Pending, State } from '../../domain/state.ts';
import { freshTermsOf, type Value } from '../../domain/values.ts';
import { isCallResult } from '../../engine/promises.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { isInRunner } from '../../kafka/runner.ts';
import { isLibraryModel } from '../../models/index.ts';
import { hasRelease } from '../../project/installed/releases.ts';
import type { Check } from '../check.ts';
import type { DetailOf } from '../finding-kind.ts';
import { silenceReasonAt } from '../silence-reason.ts';
import { userSite } from '../queries/report-sites.ts';

function hasUnsafeParallelSends(client: ClientId, file: string): boolean {
  const { parallelSends } = profileOf(client).behaviour;
  if (typeof parallelSends === 'string') return parallelSends === 'unsafe'; // in every release
  return !hasRelease(file, parallelSends.package, parallelSends.safeSince);
}

/**
 * Whether a pending promise is that of the same operation in the transaction of `event`. A promise that also
 * covers the begin belongs to another transaction.
 */
const isInSameTransaction = ({ promise, site, call }: Pending, event: OperationEvent): boolean =>
  promise.kind === 'promise' &&
  call.table.operation === event.operation &&
  call.producer === event.producer &&
  call.begin === event.call.begin &&
  !(call.begin && isWithin(call.begin, site));

/** Whether a value is the same in each iteration, as the name of a lock is. */
const isInvariant = (value: Value): boolean =>
  value.kind === 'term' ? value.freshTerms.length === 0 : value.kind !== 'object';

/** Whether two sends name different topics, or take theirs from the element of a loop. */
function goToDifferentTopics({ destination: a }: OperationCall, { destination: b }: OperationCall): boolean {
  if (a?.is !== 'topic' || b?.is !== 'topic') return false;
  return a.value !== b.value || freshTermsOf(a.value).some(({ op }) => op === 'element');
}

/** What goes wrong if a call overlaps with an earlier one. */
function harmOf(event: OperationEvent, earlier: OperationCall): DetailOf<'parallel-sends'> | undefined {
  const { interpreter, client, operation, method, call } = event;
  const { mergesRequests } = profileOf(client).behaviour;
  if (operation === 'sendOffsets') {
    return mergesRequests && method.record === 'taken' && earlier.method === call.method
      ? 'offsets'
      : undefined;
  }
  if (mergesRequests && goToDifferentTopics(earlier, call)) return 'topics';
  return hasUnsafeParallelSends(client, interpreter.project.linted.file) ? 'sequence' : undefined;
}

/**
 * Whether an awaited value may be a queue, that is, a promise that settles when the sends of other calls are
 * done.
 */
function mayBeQueue(state: State, value: Value, call: Site | undefined): boolean {
  // An unknown value may be a queue, as in `await this.tail`, unless it is a client or a call's result.
  if (value.kind === 'term') return value.op !== 'resource' && !isCallResult(value);
  if (value.kind === 'object') return state.get(value)?.kind === 'deferred';
  // A promise that another function call has started, as in `await previousSend`.
  return state.pending.some(({ promise, site }) => promise === value && site.caller !== call);
}

export const parallelSends: Check = ({ report }) => {
  const reported = new Set<Site>();
  /** The calls that may wait for their turn: for an earlier operation, a lock or an unknown wrapper. */
  const queued = new Set<Site | undefined>();
  const mayWaitForTurn = (call: Site): boolean => queued.has(call) || isLibraryModel(call.at);

  return {
    awaited(state, value, { site: { caller } }) {
      if (mayBeQueue(state, value, caller)) queued.add(caller);
    },
    calledUnknown(_, { site, code, args }, isWrapper) {
      if (isWrapper) queued.add(site);
      // `await acquire('orders')` may take a lock, unlike a call that gets the current record.
      else if (code?.isAwaited && args.every(isInvariant)) queued.add(site.caller);
    },
    operation(event) {
      const { operation, state, site, client } = event;
      if (operation !== 'send' && operation !== 'sendOffsets') return;
      if (state.errors.length > 0 || reported.has(site)) return;
      const earlier = state.pending.find(
        (pending) => isInSameTransaction(pending, event) && harmOf(event, pending.call),
      );
      const detail = earlier && harmOf(event, earlier.call);
      if (!earlier || !detail) return;
      // The runner starts each send after the one before.
      if (isInRunner(event.call.begin)) return;

      const start = userSite(earlier.site);
      // The calls that lead to this send, below the function that has started the earlier one.
      const calls = site.chain.filter((step) => !start.caller?.chain.includes(step));
      reported.add(site);
      report({
        kind: 'parallel-sends',
        detail,
        site: calls[0] ?? site,
        client,
        operation,
        call: earlier.call.site,
        offender: site,
        // Keyed by the earlier send, so that all sends that overlap with it give one report.
        producer: `${start.at.file}:${start.at.start}`,
        unless: () => silenceReasonAt(calls.find(mayWaitForTurn), 'lock'),
      });
    },
  };
};

/*
 * Rule: no-concurrent-transactions
 *
 * Reports a transaction that begins on a producer shared by overlapping invocations: requests, timer ticks,
 * partitions consumed in parallel, two consumers, or calls whose promises are not awaited in turn. Producers
 * with the same transactional id count as one. Reports nothing if the path has passed anything that may
 * serialise the invocations.
 *
 * Reported:
 *   await Promise.all(records.map((record) => transact(record)));
 * Accepted:
 *   for (const record of records) await transact(record);
 */
import { contentsOf } from '../../domain/heap.js';
import { reachable, sharedAddresses } from '../../domain/reachability.js';
import { isWithin, entrySiteOf, type Site } from '../../domain/sites.js';
import { newMark, type State } from '../../domain/state.js';
import { freshTermsOf, constantTextOf, union, type Value } from '../../domain/values.js';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.js';
import { idsOf } from '../../kafka/creations.js';
import type { ClientCall, OperationEvent } from '../../kafka/events.js';
import { RUN_UNTIL_TIMEOUT } from '../../models/libraries/concurrency.js';
import { isModelCode } from '../../project/project.js';
import type { Check, CheckReport } from '../check.js';
import { silenceReasonAt, type SilenceReason } from '../silence-reason.js';
import { Locks } from '../queries/locks.js';
import type { DetailOf } from '../finding-kind.js';
import type { Frame, Interpreter } from '../../engine/interpreter.js';
import { isOneOfSeveral } from '../queries/keyed-producers.js';

/** Whether a producer is made by, or chosen for, the invocation that starts at `entrySite`. */
function isPerInvocation(value: Value, entrySite: Site): boolean {
  if (value.kind !== 'term') return value.kind === 'object' && entrySiteOf(value.site) === entrySite;
  return (
    value.op === 'entry' ||
    value.op === 'index' ||
    (value.site !== undefined && entrySiteOf(value.site) === entrySite) ||
    value.args.some((arg) => isPerInvocation(arg, entrySite))
  );
}

/** Whether the path has started another transaction on the producer, and has not awaited it. */
function hasUnawaitedTransaction({ producer, state: { pending } }: OperationEvent): boolean {
  const made = producer.kind === 'term' ? producer.site : undefined;
  if (freshTermsOf(producer).length > 0 || (made && pending.some(({ site }) => isWithin(made, site)))) {
    return false;
  }
  return pending.some(
    ({ call, site, promise }) =>
      promise.kind === 'promise' &&
      call.producer === producer &&
      call.begin &&
      site !== call.site &&
      isWithin(call.begin, site),
  );
}

/** Whether a producer is one of several that invocations choose from. */
const isPooled = (interpreter: Interpreter, state: State, producer: Value): boolean =>
  isOneOfSeveral(interpreter, state, producer) ||
  [...interpreter.shared.values()].some(
    (object) => object.kind === 'map' && contentsOf(object).includes(producer),
  );

/** Whether a call is in a task of a queue that would keep the tasks apart, if it had no `timeout`. */
function isInQueueWithTimeout(innermost: Frame | undefined): boolean {
  for (let frame = innermost; frame; frame = frame.parent) {
    const { name, at } = frame.closure.fn;
    if (name === RUN_UNTIL_TIMEOUT && isModelCode(at)) return true;
  }
  return false;
}

/** The path has started a consumer. */
const CONSUMING = newMark();

/** Finds the producers that the handlers of two running consumers use. */
class Consumers {
  readonly #ofHandler = new Map<Value | undefined, readonly Value[]>();
  readonly #ofProducer = new Map<Value, readonly Value[]>();
  /** The consumers that were started while another one was running. */
  readonly #later = new Set<Value>();

  start(
    {
      receiver,
      invocation: {
        state,
        args: [options],
      },
    }: ClientCall,
    isAfterStop: boolean,
  ): void {
    if (!options || !state.isOnSuccessPath) return;
    if (state.marks & CONSUMING && !isAfterStop) this.#later.add(receiver);
    state.marks |= CONSUMING;
    for (const handler of state.get(options)?.fields.values() ?? []) {
      this.#ofHandler.set(handler, union(this.#ofHandler.get(handler) ?? [], [receiver]));
    }
  }

  /**
   * Records that a handler uses a producer, and returns whether the handler of another running consumer uses
   * it too.
   */
  share(handler: Value | undefined, producer: Value): boolean {
    const own = this.#ofHandler.get(handler);
    if (!own) return false;
    const users = union(this.#ofProducer.get(producer) ?? [], own);
    this.#ofProducer.set(producer, users);
    return users.length > 1 && users.some((consumer) => this.#later.has(consumer));
  }
}

export const concurrent: Check = ({ interpreter, report, fates }) => {
  const found = new Map<Site, CheckReport>();
  const silenceReasons = new Map<Site, SilenceReason | undefined>();
  const producers = new Map<Site, Value>();
  /** The transactional id of each producer whose id is a constant. */
  const ids = new Map<Value, string | undefined>();
  const locks = new Locks(interpreter);
  const consumers = new Consumers();
  const overlapOf = (event: OperationEvent): DetailOf<'concurrent'> | undefined => {
    const { producer, state, site, runner } = event;
    const { overlap } = behaviourOf(interpreter.entry);
    if (!runner && hasUnawaitedTransaction(event)) return 'calls';
    if (!isPerInvocation(runner ?? producer, entrySiteOf(site))) {
      return runner
        ? undefined
        : (overlap ?? (consumers.share(interpreter.entry?.callee, producer) ? 'consumers' : undefined));
    }
    if (overlap === undefined || ids.get(producer) === undefined) return undefined;
    return reachable(interpreter.values, state, sharedAddresses(state), 'all').has(runner ?? producer)
      ? undefined
      : 'same-id';
  };
  return {
    ...locks.observer,
    created(creation) {
      const { created } = creation;
      const id = constantTextOf(
        idsOf(interpreter, creation).find((setting) => typeof setting === 'object')?.value,
      );
      ids.set(created, !ids.has(created) || ids.get(created) === id ? id : undefined);
    },
    called(event) {
      if (event.method.handlers) consumers.start(event, fates.isStopping(event.invocation.state));
    },
    operation(event) {
      const { operation, state, site, producer, client } = event;
      if (operation !== 'begin' || state.errors.length > 0) return;
      silenceReasons.set(site, silenceReasons.get(site) ?? locks.lockBefore(state, site));
      const detail = overlapOf(event);
      if (detail === undefined) return;
      const isChosen =
        (producers.get(site) ?? producer) !== producer || isPooled(interpreter, state, producer);
      silenceReasons.set(
        site,
        silenceReasons.get(site) ??
          silenceReasonAt(isChosen && site, 'several-producers') ??
          locks.lockingHelperOf(entrySiteOf(site)),
      );
      producers.set(site, producer);
      found.set(site, {
        kind: 'concurrent',
        detail,
        site,
        client,
        operation,
        call: site,
        isInQueueWithTimeout: isInQueueWithTimeout(event.invocation.frame),
      });
    },
    finish() {
      for (const [site, one] of found) {
        report({ ...one, unless: () => silenceReasons.get(site) ?? locks.libraryLockOf(entrySiteOf(site)) });
      }
    },
  };
};

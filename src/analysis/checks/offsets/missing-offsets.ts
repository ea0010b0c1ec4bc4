/*
 * Rule: require-matching-offsets
 *
 * Reports a transaction that sends data derived from a consumed record, and is committed without any offsets.
 * Reports nothing if some path sends offsets in it, if unknown code gets the transaction, or if the consumers
 * use other brokers. A send that only happens after an error is assumed to be a dead letter.
 *
 * Reported, in eachMessage:
 *   await tx.send({ topic: 'out', messages: [{ value: message.value }] });
 *   await tx.commit();
 * Accepted:
 *   await tx.send({ topic: 'out', messages: [{ value: message.value }] });
 *   await tx.sendOffsets(nextOffsets);
 *   await tx.commit();
 */
import { reachable } from '../../domain/reachability.ts';
import type { Site } from '../../domain/sites.ts';
import type { Value } from '../../domain/values.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { isDelivered, sourcesIn, usesHandlerArgument } from '../../kafka/consumers/batches.ts';
import { clusterOf } from '../../kafka/creations.ts';
import type { Creation, OperationEvent } from '../../kafka/events.ts';
import type { Check } from '../check.ts';
import { hasGap } from '../../engine/limits/gaps.ts';

export const missingOffsets: Check = ({ interpreter, report }) => {
  /** For each begin, its first send of a consumed record. */
  const sends = new Map<Site, OperationEvent>();
  /** The entry point of each begin whose transaction is committed. */
  const committed = new Map<Site, IrFunction>();
  /**
   * The begins whose transactions may get offsets, and the producers that get some in a transaction whose
   * begin was not seen.
   */
  const withOffsets = new Set<Site | Value>();
  const producers = new Map<Value, Creation>();
  const consumers = new Map<Value, Creation>();
  /**
   * Whether all consumers read from another cluster than the producer writes to. A transaction cannot commit
   * their offsets then.
   */
  const isMirror = (producer: Creation | undefined): boolean => {
    const target = producer && clusterOf(interpreter, producer);
    const sources = [...consumers.values()].map((consumer) => clusterOf(interpreter, consumer));
    return (
      target !== undefined && sources.length > 0 && sources.every((source) => source && source !== target)
    );
  };
  const isInput = (value: Value): boolean =>
    isDelivered(interpreter, value) || usesHandlerArgument(interpreter, value);

  /** Whether the analysis has dropped paths of an entry point that may send the offsets. */
  const mayHaveMissedOffsets = (entry: IrFunction | undefined): boolean => {
    const isCut = hasGap(interpreter, 'limit', entry);
    // In a file that is analysed only as a distant caller, a cut-off entry point gets a note, not a report.
    if (isCut && interpreter.project.isDistantCaller) return true;
    const isPartial = isCut || hasGap(interpreter, 'pruned', entry);
    return isPartial && [...interpreter.entered].some((fn) => interpreter.project.sendsOffsets(fn));
  };

  return {
    created: (creation) => producers.set(creation.created, { ...creation, state: creation.state.fork() }),
    createdConsumer: (creation) =>
      consumers.set(creation.created, { ...creation, state: creation.state.fork() }),
    // A callback passed to unknown code is not executed. If it captures the transaction, it may send the
    // offsets.
    calledUnknown(_, { state, args }) {
      if (!state.hasTransactionOrError || !args.some(({ kind }) => kind === 'closure')) return;
      const given = reachable(interpreter.values, state, args, 'all');
      for (const { begin, handle } of state.sessions) if (begin && given.has(handle)) withOffsets.add(begin);
    },
    operation(event) {
      const { operation, state, invocation, producer } = event;
      const { begin, isEscaped } = event.session;
      if (operation === 'begin') return;
      if (operation === 'sendOffsets' || (operation === 'commit' && isEscaped)) {
        // Unknown code that got the transaction may have sent offsets. If no begin was seen, note the
        // producer.
        withOffsets.add(begin ?? producer);
      }
      if (!begin || !state.isOnSuccessPath) return; // a send after an error may be a dead letter
      if (operation === 'commit') committed.set(begin, interpreter.coverage.current);
      if (operation !== 'send' || sends.has(begin)) return;
      if (sourcesIn(interpreter, invocation, 'some-path').some(isInput)) sends.set(begin, event);
    },
    finish() {
      for (const [begin, { site, client, producer }] of sends) {
        if (!committed.has(begin) || mayHaveMissedOffsets(committed.get(begin))) continue;
        if (withOffsets.has(begin) || withOffsets.has(producer)) continue;
        if (isMirror(producers.get(producer))) continue;
        report({
          kind: 'missing-offsets',
          detail: 'missing',
          site,
          client,
          operation: 'begin',
          call: begin,
          related: begin,
        });
      }
    },
  };
};

/*
 * After an error, a transaction that carries consumed offsets is aborted and the next record is taken, so that the next commit skips the
 * aborted input. Silent if the handler touches the consumer, sends anything, or calls unknown code.
 */
import { has, Status, type ErrorRecord, type Fault } from '../domain/errors.js';
import type { Site } from '../domain/sites.js';
import type { State } from '../domain/state.js';
import { hasSignalled } from '../engine/error-flow.js';
import type { OperationEvent } from '../kafka/events.js';
import { certainFaults, type Check } from './check.js';

export const missingRewind: Check = ({ m, report }) => {
  /** The call that sends offsets in the transaction of each begin. */
  const offsets = new Map<Site | undefined, OperationEvent>();
  const suspects: { readonly fault: Fault; readonly abort: Site }[] = [];
  /** The handlers that send a record of their own, presumably a dead letter. */
  const sending = new Set<Site | undefined>();
  const judge = (state: State, error: ErrorRecord): void => {
    const { abort } = error;
    if (
      !abort ||
      has(error, Status.Rewound | Status.Reused | Status.Surfaced | Status.Stored | Status.Recovered) ||
      state.errors.length > 1
    )
      return;
    for (const fault of certainFaults(error, error.table?.raised)) suspects.push({ fault, abort });
  };
  return {
    operation(event) {
      if (event.operation === 'sendOffsets' && event.session.begin) offsets.set(event.session.begin, event);
    },
    called({ method, invocation: { state } }) {
      if (method.operation !== 'send' && method.role !== 'outside-send') return;
      for (const { loop, faults } of state.errors)
        for (const { handler } of loop ? [] : faults) sending.add(handler);
    },
    abandoned(state, error) {
      if (error.aged.some(({ op }) => op === 'advanced' || op === 'consumed')) judge(state, error);
    },
    exit({ state, kind, entry }) {
      if (kind === 'return' && (entry.kind === 'consumer' || entry.kind === 'parallel-consumer'))
        for (const error of state.errors) if (!error.loop) judge(state, error);
    },
    finish() {
      for (const { fault, abort } of suspects) {
        const sent = offsets.get(fault.begin);
        if (!sent || !fault.handler || sending.has(fault.handler) || hasSignalled(m, fault)) continue;
        report({
          kind: 'missing-rewind',
          site: fault.handler,
          client: sent.client,
          operation: 'sendOffsets',
          call: sent.site,
          offender: abort,
          related: abort,
          fault,
        });
      }
    },
  };
};

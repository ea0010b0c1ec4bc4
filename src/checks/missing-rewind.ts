/*
 * After an error, a transaction that carries consumed offsets is aborted and the next record is taken, so that the next commit skips the
 * aborted input. Silent if the handler touches the consumer, sends anything, or calls unknown code.
 */
import { has, newStatus, Status, type ErrorRecord, type Fault } from '../domain/errors.js';
import { isWithin, type Site } from '../domain/sites.js';
import type { State } from '../domain/state.js';
import { shapeOf } from '../domain/values.js';
import { traitsOf } from '../engine/entry-kinds.js';
import { caughtErrors, mark } from '../engine/error-flow.js';
import { reactionsTo } from '../engine/reactions.js';
import { kindOf } from '../kafka/api.js';
import type { OperationEvent } from '../kafka/events.js';
import { hasAdvanced } from '../kafka/records.js';
import { isInRunner } from '../kafka/runner.js';
import { certainFaults, type Check } from './check.js';

/** The consumer may have been rewound since the error. */
const REWOUND = newStatus();

/** The methods of a consumer that leave its position alone. */
const READ_ONLY: ReadonlySet<string> = new Set([
  'position',
  'assignments',
  'assignment',
  'committed',
  'isConnected',
  'logger',
]);

export const missingRewind: Check = ({ m, report }) => {
  /** The call that sends offsets in the transaction of each begin. */
  const offsets = new Map<Site | undefined, OperationEvent>();
  const suspects: { readonly fault: Fault; readonly abort: Site }[] = [];
  /** The handlers that send a record of their own, presumably a dead letter. */
  const sending = new Set<Site | undefined>();
  /** The variants of each origin after which some path rewinds. A path that does not may have found nothing to rewind. */
  const rewound = new Map<Site, bigint>();
  const rewind = (state: State, at: Site, isSeek = false): void => {
    mark(state, caughtErrors(state), REWOUND);
    for (const { site, mask, handler } of state.errors.flatMap(({ faults }) => faults))
      if (isSeek || (handler && isWithin(at, handler))) rewound.set(site, (rewound.get(site) ?? 0n) | mask);
  };
  const judge = (state: State, error: ErrorRecord): void => {
    const { abort } = error;
    // A new producer does not move the consumer back, but one that is only closed consumes nothing more.
    const isShutDown =
      has(error, Status.Recovered) && !isInRunner(abort) && state.sessions.every(({ isClosed }) => isClosed);
    if (
      !abort ||
      !has(error, Status.Caught) ||
      isShutDown ||
      has(error, REWOUND | Status.Reused | Status.Surfaced | Status.Stored) ||
      state.errors.length > 1
    )
      return;
    for (const fault of certainFaults(error, error.table?.raised)) suspects.push({ fault, abort });
  };
  return {
    operation(event) {
      if (event.operation === 'sendOffsets' && event.session.begin) offsets.set(event.session.begin, event);
    },
    // A new consumer starts from the committed offsets.
    createdConsumer({ state, site }) {
      rewind(state, site);
    },
    escaped(state, values, site) {
      if (state.errors.length > 0 && [...values].some((value) => shapeOf(value)?.is === 'client'))
        rewind(state, site);
    },
    called({ method, name, receiver, invocation: { state, site } }) {
      // Whatever a handler does to the consumer but read on may be the rewind: a seek, a pause, a new assignment or stream.
      if (kindOf(receiver) === 'consumer' && method.record === undefined && !READ_ONLY.has(name))
        rewind(state, site, name === 'seek');
      if (method.operation !== 'send' && method.role !== 'outside-send') return;
      for (const { loop, faults } of state.errors)
        for (const { handler } of loop ? [] : faults) sending.add(handler);
    },
    abandoned(state, error) {
      if (hasAdvanced(error)) judge(state, error);
    },
    exit({ state, kind, entry }) {
      if (kind === 'return' && traitsOf(entry).consumes)
        for (const error of state.errors) if (!error.loop) judge(state, error);
    },
    finish() {
      for (const { fault, abort } of suspects) {
        const sent = offsets.get(fault.begin);
        if (!(fault.mask & ~(rewound.get(fault.site) ?? 0n))) continue;
        if (!sent || !fault.handler || sending.has(fault.handler) || reactionsTo(m, fault).length > 0)
          continue;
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

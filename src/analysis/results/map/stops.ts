/*
 * Records where the analysis stops following an error or a transaction. Escapes are noted when they happen,
 * doubts and reactions where paths end.
 */
import { certainFaults, type CheckContext } from '../../checks/check.js';
import { nestingOf, Reason } from '../../domain/doubts.js';
import { has, Status, type ErrorRecord, type Fault, type OperationCall } from '../../domain/errors.js';
import { isActive, type Session } from '../../domain/sessions.js';
import type { Site } from '../../domain/sites.js';
import type { Value } from '../../domain/values.js';
import { traitsOf } from '../../engine/entry-points/entry-kinds.js';
import { errorsIn } from '../../engine/error-flow.js';
import { isArgument } from '../../engine/entry-points/invoke.js';
import type { Exit } from '../../engine/machine.js';
import { reactionsTo } from '../../engine/reactions.js';
import { lastingVariants } from '../../kafka/effects.js';
import type { Observer } from '../../kafka/events.js';
import { relationOf } from '../../kafka/transitions.js';
import { DOUBT_REASONS } from './doubt-reasons.js';
import type { StopReason, StopSubject } from '../../explanation.js';

export interface RecordedStop {
  readonly site: Site;
  readonly reason: StopReason;
  readonly subject: StopSubject;
  readonly begin: Site | undefined;
  /** Where the error was raised. For a transaction, a place in its entry point. */
  readonly origin: Site;
}

/** What one run has recorded. */
export interface Recording {
  readonly stops: Map<string, RecordedStop>;
  readonly operations: Map<string, OperationCall>;
  /** Where each producer was made. */
  readonly creations: Map<Value, Site>;
  /** The calls of unknown code, with the names that spell each callee. */
  readonly unknownCalls: Map<Site, readonly string[]>;
}

export const newRecording = (): Recording => ({
  stops: new Map(),
  operations: new Map(),
  creations: new Map(),
  unknownCalls: new Map(),
});

const REACTION_REASONS = { call: 'unknown-code', store: 'shared-write', result: 'result' } as const;

export function recordStops(
  { m }: CheckContext,
  { stops, operations, creations, unknownCalls }: Recording,
): Observer {
  /** The faults whose error has gone no further. Their reactions are known only at the end. */
  const dropped = new Set<Fault>();
  const add = (stop: RecordedStop): void => {
    const { site, reason, subject, begin, origin } = stop;
    stops.set(`${site.id} ${reason} ${subject} ${begin?.id ?? ''} ${origin.id}`, stop);
  };
  const stopError = ({ call, begin, site: origin }: Fault, site: Site, reason: StopReason): void => {
    add({ site, reason, subject: call?.table.operation ?? 'own', begin, origin });
  };
  const stopTransaction = ({ begin }: Session, site: Site, reason: StopReason): void => {
    add({ site, reason, subject: 'transaction', begin, origin: site });
  };
  const noteDoubts = ({ faults }: ErrorRecord): void => {
    for (const fault of faults) {
      for (const { site, reason } of nestingOf(fault.doubt)) {
        if (reason !== Reason.Escape) stopError(fault, site, DOUBT_REASONS[reason]);
      }
    }
  };
  const end = (error: ErrorRecord, isThrown: boolean): void => {
    noteDoubts(error);
    for (const fault of isThrown ? [] : error.faults) {
      if (fault.reactions.length > 0) dropped.add(fault);
      if (has(error, Status.Returned)) stopError(fault, fault.handler ?? fault.site, 'result');
    }
  };
  /**
   * The faults that leave their producer unusable at the end of an entry point that runs again, until the
   * next call is seen to begin.
   */
  const kept = new Map<Site, Fault>();
  const seenAgain = new Set<Site>();
  const noteKept = (error: ErrorRecord, { entry, kind }: Exit): void => {
    if (!error.table || has(error, Status.ClosedOrReplaced) || entry.kind === 'module' || kind === 'exit') {
      return;
    }
    for (const fault of certainFaults(error, lastingVariants(error.table))) {
      if (traitsOf(entry).repeats) kept.set(fault.site, fault);
      else if (fault.begin) stopError(fault, fault.begin, 'unknown-callers');
    }
  };
  return {
    created: ({ created, site }) => creations.set(created, site),
    calledUnknown: (_callee, { site, code }) => unknownCalls.set(site, code?.path ?? []),
    escaped(state, values, site) {
      for (const session of state.sessions) {
        if (isActive(session) && values.has(session.handle)) {
          stopTransaction(session, site, unknownCalls.has(site) ? 'passed' : 'handed-over');
        } else if (values.has(session.handle) || values.has(session.producer)) {
          for (const { producer, faults } of state.errors) {
            if (producer === session.producer) {
              for (const fault of faults) stopError(fault, site, 'producer-passed');
            }
          }
        }
      }
    },
    step(state, taint, kind, site) {
      if (kind !== 'passes-on') return;
      for (const { bit, faults } of state.errors) {
        if (bit & taint) {
          for (const fault of faults) stopError(fault, site, unknownCalls.has(site) ? 'passed' : 'reported');
        }
      }
    },
    operation(event) {
      const { call, site, state } = event;
      operations.set(`${site.id} ${call.begin?.id ?? ''}`, call);
      for (const error of state.errors) {
        const relation = relationOf(error, event);
        if (relation !== 'unrelated') noteDoubts(error);
        if (relation === 'undecided') {
          for (const fault of error.faults) stopError(fault, site, 'same-records');
        }
      }
    },
    ended(state, site, reason) {
      for (const { faults } of state.errors) for (const fault of faults) stopError(fault, site, reason);
      for (const session of state.sessions.filter(isActive)) stopTransaction(session, site, reason);
    },
    nextCall({ producer }, errors) {
      const isKnown = producer.kind === 'term' && producer.op === 'resource';
      for (const error of errors) {
        if (isKnown || (error.producer === producer && !isArgument(producer))) {
          for (const { site } of error.faults) seenAgain.add(site);
        }
      }
    },
    abandoned(_state, error, errors) {
      end(error, false);
      if (error.table?.operation === 'abort' && errors.length > 1) {
        for (const fault of error.faults) stopError(fault, fault.site, 'clean-up');
      }
    },
    exit(exit) {
      const { state, kind, value } = exit;
      const thrown = kind === 'throw' ? errorsIn(m, state, [value], 'all') : 0;
      for (const error of state.errors) {
        end(error, (thrown & error.bit) !== 0);
        noteKept(error, exit);
      }
      for (const session of state.sessions.filter(isActive)) {
        for (const { site, reason } of nestingOf(session.doubt)) {
          stopTransaction(session, site, DOUBT_REASONS[reason]);
        }
        if (session.begin && session.isEscaped) {
          stopTransaction(session, session.begin, 'held');
        } else if (session.begin && kind === 'return' && state.errors.length === 0 && !session.doubt) {
          stopTransaction(session, session.begin, 'outlives');
        }
      }
    },
    finish() {
      for (const [site, fault] of kept) {
        if (!seenAgain.has(site)) stopError(fault, fault.begin ?? site, 'lost-producer');
      }
      for (const fault of dropped) {
        for (const { kind, site } of reactionsTo(m, fault))
        // The result of an entry point has no place of its own.
        {
          stopError(fault, kind === 'result' ? (fault.handler ?? fault.site) : site, REACTION_REASONS[kind]);
        }
      }
    },
  };
}

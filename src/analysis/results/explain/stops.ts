/*
 * Records where the analysis stops following an error or a transaction. Escapes are noted when they happen,
 * doubts and reactions where paths end.
 */
import type { RowId } from '../../../taxonomy/index.ts';
import { certainOrigins, type CheckContext } from '../../checks/check.ts';
import type { SilenceReason } from '../../checks/silence-reason.ts';
import type { Ending } from '../../checks/recovery/fates/fate.ts';
import { silenceReasonFor } from '../../checks/recovery/fates/path-effects.ts';
import { nestingOf, DoubtReason } from '../../domain/doubts.ts';
import { has, Status, type ErrorRecord, type ErrorOrigin, type OperationCall } from '../../domain/errors.ts';
import { isActive, type Session } from '../../domain/sessions.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import { rowsIn } from '../../domain/variants.ts';
import { consumerPolledBy } from '../../kafka/consumers/polled-consumers.ts';
import { errorsIn } from '../../engine/errors/error-flow.ts';
import type { Entry, Exit } from '../../engine/interpreter.ts';
import { isRedelivering } from '../../kafka/consumers/consumers.ts';
import { lastingVariants } from '../../kafka/errors/effects.ts';
import type { Observer } from '../../kafka/events.ts';
import { isPeriodicSend } from '../../kafka/records/periodic-sends.ts';
import { relationOf } from '../../kafka/errors/error-relations.ts';
import { listenersOf } from '../../models/events.ts';
import { DOUBT_REASONS } from '../map/doubt-reasons.ts';
import type { StopReason, StopSubject } from '../../explanation.ts';
import { oneSidedTests } from './one-sided-tests.ts';

export interface RecordedStop {
  readonly site: Site;
  readonly reason: StopReason;
  readonly subject: StopSubject;
  readonly begin: Site | undefined;
  /** Where the error was raised. For a transaction, a place in its entry point. */
  readonly raisedAt: Site;
  /** The errors that have got here. */
  readonly errors?: ReadonlySet<RowId | 'unknown'>;
}

/** What one run has recorded. */
export interface Recording {
  readonly stops: Map<string, RecordedStop>;
  readonly operations: Map<string, OperationCall>;
  /** How each entry point with an operation is called. */
  readonly entries: Map<Site, Entry>;
  /** Where each producer was made. */
  readonly creations: Map<Value, Site>;
  /** The calls of unknown code, with the names that spell each callee. */
  readonly unknownCalls: Map<Site, readonly string[]>;
  /** A consumer was created or polled, or has called a handler with an operation. */
  hasConsumer: boolean;
}

export const newRecording = (): Recording => ({
  stops: new Map(),
  operations: new Map(),
  entries: new Map(),
  creations: new Map(),
  unknownCalls: new Map(),
  hasConsumer: false,
});

export function recordStops({ interpreter, fates }: CheckContext, recording: Recording): Observer {
  const { stops, operations, creations, unknownCalls, entries } = recording;
  /** The origins of the errors that a path has not thrown on. Their reactions are known only at the end. */
  const dropped = new Set<ErrorOrigin>();
  const endings: { readonly origins: readonly ErrorOrigin[]; readonly ending: () => Ending }[] = [];
  const emits = new Set<Site>();
  const tests = oneSidedTests(interpreter, noteErrorStop);

  function add(stop: RecordedStop): void {
    const { site, reason, subject, begin, raisedAt } = stop;
    const key = `${site.id} ${reason} ${subject} ${begin?.id ?? ''} ${raisedAt.id}`;
    stops.set(key, { ...stop, errors: new Set([...(stops.get(key)?.errors ?? []), ...(stop.errors ?? [])]) });
  }

  function noteErrorStop(
    { call, begin, mask, site: raisedAt }: ErrorOrigin,
    site: Site,
    reason: StopReason,
  ): void {
    const errors = call ? rowsIn(call.table, mask) : new Set<never>();
    add({ site, reason, subject: call?.table.operation ?? 'own', begin, raisedAt, errors });
  }

  function noteStopOfAllOrigins({ origins }: ErrorRecord, site: Site, reason: StopReason): void {
    for (const origin of origins) noteErrorStop(origin, site, reason);
  }

  function noteTransactionStop({ begin }: Session, site: Site, reason: StopReason): void {
    add({ site, reason, subject: 'transaction', begin, raisedAt: site });
  }

  function noteDoubts({ origins }: ErrorRecord): void {
    for (const origin of origins) {
      for (const { site, reason } of nestingOf(origin.doubt)) {
        // An escape was noted when it happened.
        if (reason !== DoubtReason.Escape) noteErrorStop(origin, site, DOUBT_REASONS[reason]);
      }
    }
  }

  function noteDropped(error: ErrorRecord): void {
    for (const origin of error.origins) {
      dropped.add(origin);
      if (has(error, Status.Returned)) noteErrorStop(origin, origin.handler ?? origin.site, 'result');
    }
  }

  function noteSilence(origin: ErrorOrigin, silenceReason: SilenceReason | undefined): void {
    // An `answer`, such as `res.status(500)`, is listed only if a check has dropped a finding because of it.
    if (silenceReason && silenceReason.reason !== 'answer') {
      noteErrorStop(origin, origin.site.beside(silenceReason.at), silenceReason.reason);
    }
  }

  function noteProducerPassed({ errors }: State, { producer }: Session, site: Site): void {
    for (const error of errors) {
      if (error.producer === producer) noteStopOfAllOrigins(error, site, 'producer-passed');
    }
  }

  function noteActiveAtExit(session: Session, { kind, state }: Exit): void {
    for (const { site, reason } of nestingOf(session.doubt)) {
      noteTransactionStop(session, site, DOUBT_REASONS[reason]);
    }
    if (!session.begin) return;

    const isSuccess = kind === 'return' && state.errors.length === 0;
    if (session.isEscaped) noteTransactionStop(session, session.begin, 'held');
    else if (isSuccess && !session.doubt) noteTransactionStop(session, session.begin, 'outlives');
  }

  return {
    ...tests,
    created: ({ created, site }) => creations.set(created, site),
    createdConsumer: () => (recording.hasConsumer = true),
    calledUnknown(callee, call, isWrapper) {
      const { state, site, code } = call;
      recording.hasConsumer ||= consumerPolledBy(callee, call) !== undefined;
      unknownCalls.set(site, code?.path ?? []);
      if (isWrapper) {
        for (const session of state.sessions.filter(isActive)) {
          noteTransactionStop(session, site, 'runs-once');
        }
      }
      if (callee === listenersOf(interpreter)) emits.add(site);
    },
    escaped(state, values, site) {
      for (const session of state.sessions) {
        if (isActive(session) && values.has(session.handle)) {
          noteTransactionStop(session, site, unknownCalls.has(site) ? 'passed' : 'handed-over');
        } else if (values.has(session.handle) || values.has(session.producer)) {
          noteProducerPassed(state, session, site);
        }
      }
    },
    step(state, taint, kind, site) {
      // An event is explained by its listener.
      if (kind !== 'passes-on' || emits.has(site)) return;
      for (const error of state.errors) {
        if (error.bit & taint) {
          noteStopOfAllOrigins(error, site, unknownCalls.has(site) ? 'passed' : 'reported');
        }
      }
    },
    operation(event) {
      const { call, site, state } = event;
      if (interpreter.entry) entries.set(entrySiteOf(site), interpreter.entry);
      recording.hasConsumer ||= isRedelivering(interpreter.entry);
      operations.set(`${site.id} ${call.begin?.id ?? ''}`, call);

      for (const error of state.errors) {
        const relation = relationOf(error, event);
        if (relation !== 'unrelated') noteDoubts(error);
        if (relation === 'other-work' && isPeriodicSend(error, event)) {
          noteStopOfAllOrigins(error, error.loop ?? site, 'heartbeat');
        }
        if (relation === 'undecided') noteStopOfAllOrigins(error, site, 'same-records');
      }
    },
    ended(state, site, reason) {
      for (const error of state.errors) noteStopOfAllOrigins(error, site, reason);
      for (const session of state.sessions.filter(isActive)) noteTransactionStop(session, site, reason);
    },
    abandoned(_state, error, errors) {
      noteDoubts(error);
      noteDropped(error);
      if (error.table?.operation === 'abort' && errors.length > 1) {
        for (const origin of error.origins) noteErrorStop(origin, origin.site, 'clean-up');
      }
    },
    exit(exit) {
      const { state, kind, value } = exit;
      const thrown = kind === 'throw' ? errorsIn(interpreter, state, [value], 'all') : 0;
      for (const error of state.errors) {
        if (exit.isAssumed) noteStopOfAllOrigins(error, exit.site, 'assumed-exit');
        noteDoubts(error);
        if ((thrown & error.bit) === 0) noteDropped(error);
        const origins = error.table ? certainOrigins(error, lastingVariants(error.table)) : [];
        endings.push({ origins, ending: fates.deferEnding(exit, error) });
      }
      for (const session of state.sessions.filter(isActive)) noteActiveAtExit(session, exit);
    },
    finish() {
      tests.finish();
      for (const { origins, ending } of endings) {
        const { silenceReasonOf } = ending();
        for (const origin of origins) noteSilence(origin, silenceReasonOf?.(origin));
      }
      for (const origin of dropped) {
        for (const effect of fates.effectsOf(origin)) {
          noteSilence(origin, silenceReasonFor(interpreter, origin, effect));
        }
      }
    },
  };
}

/*
 * Records where the analysis stops following an error or a transaction. Escapes are noted when they happen,
 * doubts and reactions where paths end.
 */
import { appendTo } from '../../../support/multimap.js';
import type { RowId } from '../../../taxonomy/index.js';
import { certainOrigins, type CheckContext } from '../../checks/check.js';
import type { SilenceReason } from '../../checks/silence-reason.js';
import type { Ending } from '../../checks/queries/fates/fate.js';
import { silenceReasonFor } from '../../checks/queries/fates/path-effects.js';
import { nestingOf, DoubtReason } from '../../domain/doubts.js';
import { has, Status, type ErrorRecord, type ErrorOrigin, type OperationCall } from '../../domain/errors.js';
import { isActive, type Session } from '../../domain/sessions.js';
import { entrySiteOf, type Site } from '../../domain/sites.js';
import { Flag, hasFlag, type Value } from '../../domain/values.js';
import { rowsIn } from '../../domain/variants.js';
import type { EntryKind } from '../../engine/entry-points/entry-kinds.js';
import { errorsIn } from '../../engine/error-flow.js';
import { lastingVariants } from '../../kafka/effects.js';
import type { Observer } from '../../kafka/events.js';
import { isPeriodicSend } from '../../kafka/periodic-sends.js';
import { relationOf } from '../../kafka/transitions.js';
import { listenersOf } from '../../models/events.js';
import { isModelCode } from '../../project/project.js';
import { DOUBT_REASONS } from '../map/doubt-reasons.js';
import type { StopReason, StopSubject } from '../../explanation.js';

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
  readonly entries: Map<Site, EntryKind>;
  /** Where each producer was made. */
  readonly creations: Map<Value, Site>;
  /** The calls of unknown code, with the names that spell each callee. */
  readonly unknownCalls: Map<Site, readonly string[]>;
}

export const newRecording = (): Recording => ({
  stops: new Map(),
  operations: new Map(),
  entries: new Map(),
  creations: new Map(),
  unknownCalls: new Map(),
});

export function recordStops(
  { interpreter, fates }: CheckContext,
  { stops, operations, creations, unknownCalls, entries }: Recording,
): Observer {
  /** The error origins whose error has gone no further. Their reactions are known only at the end. */
  const dropped = new Set<ErrorOrigin>();
  /** The error origins that reach each branch on an error. */
  const tests = new Map<Site, ErrorOrigin[]>();
  /** The error origins that reach each comparison of constant numbers, such as `attempt >= 1`. */
  const constantTests = new Map<Site, ErrorOrigin[]>();
  const emits = new Set<Site>();
  const add = (stop: RecordedStop): void => {
    const { site, reason, subject, begin, raisedAt } = stop;
    const key = `${site.id} ${reason} ${subject} ${begin?.id ?? ''} ${raisedAt.id}`;
    stops.set(key, { ...stop, errors: new Set([...(stops.get(key)?.errors ?? []), ...(stop.errors ?? [])]) });
  };
  const stopError = (
    { call, begin, mask, site: raisedAt }: ErrorOrigin,
    site: Site,
    reason: StopReason,
  ): void => {
    const errors = call ? rowsIn(call.table, mask) : new Set<never>();
    add({ site, reason, subject: call?.table.operation ?? 'own', begin, raisedAt, errors });
  };
  const stopTransaction = ({ begin }: Session, site: Site, reason: StopReason): void => {
    add({ site, reason, subject: 'transaction', begin, raisedAt: site });
  };
  const noteDoubts = ({ origins }: ErrorRecord): void => {
    for (const origin of origins) {
      for (const { site, reason } of nestingOf(origin.doubt)) {
        if (reason !== DoubtReason.Escape) stopError(origin, site, DOUBT_REASONS[reason]);
      }
    }
  };
  const end = (error: ErrorRecord, isThrown: boolean): void => {
    noteDoubts(error);
    for (const origin of isThrown ? [] : error.origins) {
      dropped.add(origin);
      if (has(error, Status.Returned)) stopError(origin, origin.handler ?? origin.site, 'result');
    }
  };
  const stopFor = (origin: ErrorOrigin, silenceReason: SilenceReason | undefined): void => {
    // An answer to the caller matters only where a check has dropped a finding for it.
    if (silenceReason && silenceReason.reason !== 'answer') {
      stopError(origin, origin.site.beside(silenceReason.at), silenceReason.reason);
    }
  };
  const endings: { readonly origins: readonly ErrorOrigin[]; readonly ending: () => Ending }[] = [];
  return {
    created: ({ created, site }) => creations.set(created, site),
    calledUnknown(callee, { state, site, code }, isWrapper) {
      unknownCalls.set(site, code?.path ?? []);
      for (const session of isWrapper ? state.sessions.filter(isActive) : []) {
        stopTransaction(session, site, 'runs-once');
      }
      if (callee === listenersOf(interpreter)) emits.add(site);
    },
    escaped(state, values, site) {
      for (const session of state.sessions) {
        if (isActive(session) && values.has(session.handle)) {
          stopTransaction(session, site, unknownCalls.has(site) ? 'passed' : 'handed-over');
        } else if (values.has(session.handle) || values.has(session.producer)) {
          for (const { producer, origins } of state.errors) {
            if (producer === session.producer) {
              for (const origin of origins) stopError(origin, site, 'producer-passed');
            }
          }
        }
      }
    },
    step(state, taint, kind, site) {
      // An event is explained by its listener.
      if (kind !== 'passes-on' || emits.has(site)) return;
      for (const { bit, origins } of state.errors) {
        if (bit & taint) {
          for (const origin of origins) {
            stopError(origin, site, unknownCalls.has(site) ? 'passed' : 'reported');
          }
        }
      }
    },
    operation(event) {
      const { call, site, state } = event;
      if (interpreter.entry) entries.set(entrySiteOf(site), interpreter.entry.kind);
      operations.set(`${site.id} ${call.begin?.id ?? ''}`, call);
      for (const error of state.errors) {
        const relation = relationOf(error, event);
        if (relation !== 'unrelated') noteDoubts(error);
        if (relation === 'other-work' && isPeriodicSend(error, event)) {
          for (const origin of error.origins) stopError(origin, error.loop ?? site, 'heartbeat');
        }
        if (relation === 'undecided') {
          for (const origin of error.origins) stopError(origin, site, 'same-records');
        }
      }
    },
    tested(state, { taint }, site, isBranch) {
      for (const { bit, table, origins } of isBranch ? state.errors : []) {
        for (const origin of table && bit & taint ? origins : []) appendTo(tests, site, origin);
      }
    },
    branched({ errors }, test, { at }, site) {
      const isConstant = test.kind === 'constant' && hasFlag(test, Flag.Numeric) && !isModelCode(at);
      for (const { table, origins } of isConstant ? errors : []) {
        for (const origin of table ? origins : []) appendTo(constantTests, site, origin);
      }
    },
    ended(state, site, reason) {
      for (const { origins } of state.errors) for (const origin of origins) stopError(origin, site, reason);
      for (const session of state.sessions.filter(isActive)) stopTransaction(session, site, reason);
    },
    abandoned(_state, error, errors) {
      end(error, false);
      if (error.table?.operation === 'abort' && errors.length > 1) {
        for (const origin of error.origins) stopError(origin, origin.site, 'clean-up');
      }
    },
    exit(exit) {
      const { state, kind, value } = exit;
      const thrown = kind === 'throw' ? errorsIn(interpreter, state, [value], 'all') : 0;
      for (const error of state.errors) {
        for (const origin of exit.isAssumed ? error.origins : []) {
          stopError(origin, exit.site, 'assumed-exit');
        }
        end(error, (thrown & error.bit) !== 0);
        const origins = error.table ? certainOrigins(error, lastingVariants(error.table)) : [];
        endings.push({ origins, ending: fates.deferEnding(exit, error) });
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
      for (const [site, origins] of tests) {
        const isOneSided =
          !isModelCode(site.at) && interpreter.coverage.sides.get(site.at)?.some(({ size }) => size === 0);
        // `if (error)` in a callback takes its other side without an error.
        if (!isOneSided || interpreter.coverage.successPathBranches.has(site.at)) continue;
        for (const origin of origins) stopError(origin, site, 'one-sided');
      }
      for (const [site, origins] of constantTests) {
        const isOneSided = interpreter.coverage.sides.get(site.at)?.some(({ size }) => size === 0);
        if (!isOneSided || tests.has(site)) continue;
        for (const origin of origins) stopError(origin, site, 'constant-test');
      }
      for (const { origins, ending } of endings) {
        const { silenceReasonOf } = ending();
        for (const origin of origins) stopFor(origin, silenceReasonOf?.(origin));
      }
      for (const origin of dropped) {
        for (const effect of fates.effectsOf(origin)) {
          stopFor(origin, silenceReasonFor(interpreter, origin, effect));
        }
      }
    },
  };
}

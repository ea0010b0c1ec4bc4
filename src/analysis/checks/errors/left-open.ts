/*
 * Rule: require-transaction-end
 *
 * A transaction is still open when its entry point ends or the next one begins, and no other code can end it.
 *
 * Reported:
 *   const tx = await producer.transaction();
 *   if (records.length === 0) return;
 *   await tx.commit();
 * Accepted:
 *   if (records.length === 0) return;
 *   const tx = await producer.transaction();
 *   await tx.commit();
 */
import { has, Status, type ErrorRecord } from '../../domain/errors.js';
import type { Session } from '../../domain/sessions.js';
import type { Site } from '../../domain/sites.js';
import type { State } from '../../domain/state.js';
import type { Value } from '../../domain/values.js';
import { maskOf } from '../../domain/variants.js';
import { about, ALL_VARIANTS, certainOrigins, type Check, type CheckReport } from '../check.js';
import type { SilenceReason } from '../silence-reason.js';
import { isExportedOrReturned, outliving } from '../queries/exits.js';
import { Transactions } from '../queries/places.js';
import type { DetailOf } from '../finding-kind.js';
import { isUnrecovered } from '../queries/fates/fate.js';

/**
 * Whether an error leaves a transaction that must be aborted. It does not after a fatal error or a recovery,
 * and the outcome of a failed commit or abort is uncertain.
 */
function needsAbort(error: ErrorRecord): boolean {
  const { table } = error;
  if (has(error, Status.ClosedOrReplaced) || table?.operation === 'abort' || table?.operation === 'commit') {
    return false;
  }
  return (
    certainOrigins(error, table ? table.raised & ~maskOf(table, 'application-recoverable') : ALL_VARIANTS)
      .length > 0
  );
}

export const leftOpen: Check = ({ interpreter, report, fates }) => {
  const transactions = new Transactions();
  const reports: CheckReport[] = [];

  /**
   * Reports for clients that have no transaction object. They are dropped if other code can reach the
   * producer and end the transaction.
   */
  const onProducers: {
    readonly report: CheckReport;
    readonly producer: Value;
    readonly hasFailed: boolean;
  }[] = [];
  const endedElsewhere = new Map<Value, Set<string>>();
  /**
   * The begins whose result is used as a transaction object, as with kafkajs. A method that closes the
   * producer is not meant to end these.
   */
  const withHandle = new Set<Site>();
  const isOpen = (state: State, session: Session): boolean =>
    session.phase === 'open' &&
    !session.isClosed &&
    !session.isEscaped &&
    !session.doubt &&
    state.errors.every(needsAbort);
  /** Closing or replacing the producer ends its transaction too. */
  const possibleRecovery = (error: ErrorRecord | undefined): SilenceReason | undefined => {
    const silenceReasons = error?.origins.map((origin) =>
      fates.silenceReasonOf(error, origin, isUnrecovered),
    );
    return silenceReasons?.every(Boolean) ? silenceReasons[0] : undefined;
  };
  const describe = (
    { client, begin: site }: Session,
    detail: DetailOf<'left-open'>,
    related?: Site,
    error?: ErrorRecord,
  ): CheckReport[] =>
    site
      ? [
          {
            ...about({ client, operation: 'begin', site }),
            kind: 'left-open',
            detail,
            related,
            earlier: error?.origins[0],
            unless: () => possibleRecovery(error),
          },
        ]
      : [];
  return {
    operation({ state, site, operation, session, producer, call, method, invocation }) {
      transactions.note(call);
      if (operation === 'begin' && method.returns === 'this' && !invocation.code?.isDiscarded) {
        withHandle.add(site);
      }
      if (operation === 'begin' && isOpen(state, session) && state.pending.length === 0) {
        reports.push(...describe(session, 'again', site, state.errors[0]));
      }
      if (!session.begin || operation === 'abort') {
        endedElsewhere.set(
          producer,
          (endedElsewhere.get(producer) ?? new Set<string>()).add(session.begin ? 'own abort' : operation),
        );
      }
    },
    ended(state, _site, reason) {
      if (reason !== 'out-of-scope') return;
      for (const session of state.sessions) {
        if (session.phase === 'open') reports.push(...describe(session, 'stranded'));
      }
    },
    exit(exit) {
      const { state, kind } = exit;
      const open =
        kind === 'return' || kind === 'throw'
          ? state.sessions.filter((session) => session.begin && isOpen(state, session))
          : [];
      const kept = open.length > 0 ? outliving(interpreter, exit) : undefined;
      for (const session of open) {
        const { producer, handle } = session;
        if (kept?.has(handle)) continue;
        for (const found of describe(
          session,
          kind === 'throw' ? 'throws' : 'returns',
          kind === 'return' ? state.lastReturn : undefined,
          state.errors[0],
        )) {
          const described = { ...found, endsScript: exit.entry.kind === 'module' };
          if (handle === producer) {
            onProducers.push({ report: described, producer, hasFailed: state.errors.length > 0 });
          } else {
            reports.push(described);
          }
        }
      }
    },
    finish() {
      for (const { report: found, producer, hasFailed } of onProducers) {
        const others = endedElsewhere.get(producer);
        const isMadeHere =
          producer.kind === 'term' &&
          producer.op === 'resource' &&
          producer.site?.at.file === interpreter.project.linted.file;
        const hasHolder =
          !isMadeHere ||
          isExportedOrReturned(interpreter, producer) ||
          (others?.has('close') === true && !withHandle.has(found.call)) ||
          ['abort', hasFailed ? 'own abort' : 'commit'].some((end) => others?.has(end));
        if (!hasHolder) reports.push(found);
      }
      for (const found of reports) report({ ...found, site: transactions.callTo(found.site, found.site) });
    },
  };
};

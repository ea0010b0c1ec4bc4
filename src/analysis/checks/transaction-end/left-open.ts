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
import type { Operation } from '../../../taxonomy/index.ts';
import { has, Status, type ErrorRecord } from '../../domain/errors.ts';
import { reachable } from '../../domain/reachability.ts';
import type { Session } from '../../domain/sessions.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { creationSiteOf, isInferredCreation, type Value } from '../../domain/values.ts';
import { maskOf, without } from '../../domain/variants.ts';
import type { Exit } from '../../engine/interpreter.ts';
import { about, ALL_VARIANTS, certainOrigins, type Check, type CheckReport } from '../check.ts';
import type { SilenceReason } from '../silence-reason.ts';
import { isExportedOrReturned, outliving } from '../queries/exits.ts';
import { Transactions } from '../queries/report-sites.ts';
import type { DetailOf } from '../finding-kind.ts';
import { isUnrecovered } from '../recovery/fates/fate.ts';
import { OwnedTransactions } from './owned-transactions.ts';

/**
 * Whether an error leaves a transaction that must be aborted. It does not after a fatal error or a recovery,
 * and the outcome of a failed commit or abort is uncertain.
 */
function needsAbort(error: ErrorRecord): boolean {
  const { table } = error;
  if (has(error, Status.ClosedOrReplaced) || table?.operation === 'abort' || table?.operation === 'commit') {
    return false;
  }

  const survivable = table ? without(table.raised, maskOf(table, 'application-recoverable')) : ALL_VARIANTS;
  return certainOrigins(error, survivable).length > 0;
}

/** Whether a transaction is certainly open, and the path has to end it. */
const isOpen = (state: State, session: Session): boolean =>
  session.phase === 'open' &&
  !session.isClosed &&
  !session.isEscaped &&
  !session.doubt &&
  state.errors.every(needsAbort);

/**
 * A transaction that is left open with a client that has no transaction object. Any code that can reach the
 * producer may still end it.
 */
interface OpenOnProducer {
  readonly report: CheckReport;
  readonly producer: Value;
  readonly exit: Exit;
  /** The path has stored the producer where other code can read it. */
  readonly isStored: boolean;
}

export const leftOpen: Check = ({ interpreter, report, fates }) => {
  const transactions = new Transactions();
  const owned = new OwnedTransactions(interpreter);
  const reports: CheckReport[] = [];
  const onProducers: OpenOnProducer[] = [];
  /** For each producer, its operations on paths without a begin, as in a `stop()` method. */
  const operationsWithoutBegin = new Map<Value, Set<Operation>>();
  /** The producers on which some path aborts a transaction that it has begun. */
  const abortedAfterBegin = new Set<Value>();
  /**
   * The begins whose result is used as a transaction object, as with kafkajs. A method that closes the
   * producer is not meant to end these.
   */
  const withHandle = new Set<Site>();

  /** Closing or replacing the producer ends its transaction too. */
  function possibleRecovery(error: ErrorRecord | undefined): SilenceReason | undefined {
    const reasons = error?.origins.map((origin) => fates.silenceReasonOf(error, origin, isUnrecovered));
    return reasons?.every(Boolean) ? reasons[0] : undefined;
  }

  /** The report of a session's open transaction. Undefined if it has not begun on this path. */
  function reportOf(
    { client, begin }: Session,
    detail: DetailOf<'left-open'>,
    related?: Site,
    error?: ErrorRecord,
  ): CheckReport | undefined {
    if (!begin) return undefined;
    return {
      ...about({ client, operation: 'begin', site: begin }),
      kind: 'left-open',
      detail,
      related,
      earlier: error?.origins[0],
      unless: () => possibleRecovery(error),
    };
  }

  function noteOpenAtExit(exit: Exit, session: Session, isStored: boolean): void {
    const { state, kind, entry } = exit;
    const [error] = state.errors;
    const described =
      kind === 'throw'
        ? reportOf(session, 'throws', undefined, error)
        : reportOf(session, 'returns', state.lastReturn, error);
    if (!described) return;

    const found = { ...described, endsScript: entry.kind === 'module' };
    const { producer, handle } = session;
    if (handle === producer) {
      onProducers.push({ report: found, producer, exit: { ...exit, state: state.fork() }, isStored });
    } else if (!isStored) {
      reports.push(found);
    }
  }

  /** Whether other files can reach the producer, or another function of this file may end its transaction. */
  function mayBeEndedElsewhere({ report: found, producer, exit, isStored }: OpenOnProducer): boolean {
    if (owned.isOwned(found.call, producer, exit)) return false;
    if (isStored) return true;
    // A wrapper may have other methods that end a transaction, as in `finally { await producer.destroy(); }`.
    if (isInferredCreation(producer)) return true;
    const isCreatedHere = creationSiteOf(producer)?.at.file === interpreter.project.linted.file;
    if (!isCreatedHere || isExportedOrReturned(interpreter, producer)) return true;

    const elsewhere = operationsWithoutBegin.get(producer);
    if (elsewhere?.has('close') && !withHandle.has(found.call)) return true;
    if (elsewhere?.has('abort')) return true; // as in a `rollBack()` method
    // A transaction that has failed needs an abort, so one on any path counts. Any other needs a commit.
    return exit.state.errors.length > 0 ? abortedAfterBegin.has(producer) : elsewhere?.has('commit') === true;
  }

  return {
    branched(state, test) {
      owned.noteTest(state, test);
    },
    calledUnknown(_callee, call) {
      owned.noteUnknownCall(call);
    },
    retained(state, value) {
      if (state.sessions.some(({ handle }) => handle === value)) owned.noteStore(state);
    },
    operation(event) {
      const { state, site, operation, session, producer, call, method, invocation } = event;
      transactions.note(call);
      owned.noteOperation(event);
      if (!session.begin) operationsWithoutBegin.getOrInsert(producer, new Set()).add(operation);
      else if (operation === 'abort') abortedAfterBegin.add(producer);
      if (operation !== 'begin') return;

      if (method.returns === 'this' && !invocation.code?.isDiscarded) withHandle.add(site);
      // This is a second begin. A call that has not been awaited yet may still end the first transaction.
      if (!isOpen(state, session) || state.pending.length > 0) return;
      const found = reportOf(session, 'again', site, state.errors[0]);
      if (found) reports.push(found);
    },
    ended(state, _site, reason) {
      // The handler reads a variable of its `try` block, so it throws a ReferenceError and ends nothing.
      if (reason !== 'out-of-scope') return;
      for (const session of state.sessions) {
        const found = session.phase === 'open' && reportOf(session, 'stranded');
        if (found) reports.push(found);
      }
    },
    exit(exit) {
      const { state, kind } = exit;
      if (kind !== 'return' && kind !== 'throw') return;
      owned.noteExit(state);
      const open = state.sessions.filter((session) => session.begin && isOpen(state, session));
      if (open.length === 0) return;

      // Other code can end a transaction that is returned or stored.
      const returned = reachable(interpreter.values, state, [exit.value], 'all');
      const kept = outliving(interpreter, exit);
      for (const session of open) {
        if (!returned.has(session.handle)) noteOpenAtExit(exit, session, kept.has(session.handle));
      }
    },
    finish() {
      for (const open of onProducers) if (!mayBeEndedElsewhere(open)) reports.push(open.report);
      for (const found of reports) report({ ...found, site: transactions.callTo(found.site, found.site) });
    },
  };
};

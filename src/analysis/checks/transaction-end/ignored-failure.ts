/*
 * Rule: no-ignored-failure
 *
 * Reports a handler that drops a failed transaction, after which the program does what it does after a
 * commit. records/path-comparison.ts compares the two paths.
 *
 * Reported:
 *   try { await transact(record); } catch { producer = await connectProducer(); }
 * Accepted:
 *   try { await transact(record); } catch (error) { producer = await connectProducer(); throw error; }
 */
import { has, Status } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import { isRejected } from '../../domain/values.ts';
import { isSubset, without } from '../../domain/variants.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import type { Call, IrFunction } from '../../ir/instructions.ts';
import { isInspected, isReturnedAtOnce } from '../../ir/uses.ts';
import { hasLeftRecordsBehind } from '../../kafka/records/record-changes.ts';
import { reportError, type Check } from '../check.ts';
import { isCallThat } from '../queries/code-at.ts';
import { divergence } from '../queries/report-sites.ts';
import { soleError } from '../queries/sole-error.ts';
import { beginOf } from '../records/recorded-effects.ts';
import { droppedFailuresOf, type DroppedFailure } from './dropped-failures.ts';

/** The number of calls that a handler shares with the failed one. */
const depthOf = ({ handler, origin }: DroppedFailure): number =>
  divergence(handler, origin.site).chain.length;

const isInLoop = (call: Call, { blocks }: IrFunction): boolean =>
  blocks.some((block) => block.isInLoop && block.instructions.includes(call));

export const ignoredFailure: Check = (context) => {
  const { interpreter, records, fates } = context;
  /** The failures after which the entry point returns. */
  const atReturn: DroppedFailure[] = [];
  /** Those after which a loop goes on to other records. It may never return. */
  const inLoop: DroppedFailure[] = [];
  /** The transactions that begin again after their own commit. */
  const repeated = new Set<Site>();
  /** Those that commit the offsets of a poll loop, which `require-rewind-after-abort` judges. */
  const polled = new Set<Site | undefined>();

  /** A loop that shuts down between two attempts has dropped nothing, unlike one whose attempts run out. */
  const isRetried = ({ error, origin }: DroppedFailure): boolean =>
    !has(error, Status.Bounded | Status.Counted) && records.isAlwaysSentAgain(origin);

  /**
   * A loop that stops at a failure ends as it does after its last commit, but has learned of the failure:
   *   for (const row of rows) if (!(await ship(row))) break;
   * That is not enough if it goes on to a response, or if a framework takes its return for a success.
   */
  function isStatusHeeded({ error, origin, handler, entry }: DroppedFailure): boolean {
    if (!has(error, Status.Returned) || behaviourOf(entry).ignoresThrow) return false;
    if (!handler.chain.some((step) => isCallThat(interpreter, step, isInLoop))) return false;
    const call = handler.chain.findLast((step) =>
      isCallThat(interpreter, step, (code, fn) => !isReturnedAtOnce(code, fn)),
    );
    const afterCommit = [...records.effects.afterCommitOf(origin).values()];
    return !!call && isCallThat(interpreter, call, isInspected) && afterCommit.every(({ isExit }) => isExit);
  }

  /** A loop of attempts may compute the same records again, as with `await publish(await encode(row))`. */
  const movesOn = ({ error, origin }: DroppedFailure): boolean =>
    hasLeftRecordsBehind(interpreter, error, origin) ||
    (repeated.has(beginOf(origin)) && !has(error, Status.Counted));

  /** `db.transaction(async (trx) => publish(await takeRows(trx)))` keeps its rows if the callback throws. */
  function isRolledBack({ origin, handler }: DroppedFailure): boolean {
    const scope = records.effects.databaseScopeOf(origin.site);
    return scope !== undefined && !handler.chain.includes(scope);
  }

  return {
    operation({ operation, state, site, session }) {
      if (operation === 'sendOffsets' && !behaviourOf(interpreter.entry).repeats) polled.add(session.begin);
      if (operation !== 'begin' || !state.isOnSuccessPath) return;
      if (state.sessions.some(({ phase, begin }) => phase === 'committed' && begin === site)) {
        repeated.add(site);
      }
    },
    abandoned(state, error, errors) {
      if (error.loop && errors.length === 1) inLoop.push(...droppedFailuresOf(context, state, error));
    },
    exit({ kind, state }) {
      const error = soleError(state);
      if (kind !== 'return' || !error || has(error, Status.Restarted)) return;
      // `rows.forEach(async (row) => await publish(row))` loses the error with a promise, not in a handler.
      if (state.pending.some(({ promise }) => isRejected(promise))) return;
      atReturn.push(...droppedFailuresOf(context, state, error));
    },
    finish() {
      const failures = [...atReturn.filter((failure) => !isRetried(failure)), ...inLoop.filter(movesOn)];
      /** For each failed call, the variants that are reported. The innermost handler is blamed. */
      const reported = new Map<Site, bigint>();
      for (const failure of failures.toSorted((a, b) => depthOf(b) - depthOf(a))) {
        const { error, origin, handler, isDiscarded } = failure;
        const known = reported.get(origin.site) ?? 0n;
        if (isSubset(origin.mask, known) || polled.has(beginOf(origin)) || !isDiscarded()) continue;
        if (isRolledBack(failure) || isStatusHeeded(failure) || fates.unseenEffects.isSurfaced(origin)) {
          continue;
        }
        const mask = without(records.ignoredVariantsOf(error, origin), known);
        if (mask === 0n) continue;
        reported.set(origin.site, known | mask);
        reportError(context, { ...origin, mask }, { kind: 'ignored-failure', site: handler });
      }
    },
  };
};

/*
 * Recognises a send that follows a success with what look like the same records, as a heartbeat does. After
 * an error, that send is the next beat, and neither a retry nor a replay:
 *
 *   while (true) await publish({ host, at: Date.now() }).catch(replaceProducer);
 */
import { oncePer } from '../../support/memoize.js';
import { addTo } from '../../support/multimap.js';
import { has, Status, type ErrorRecord } from '../domain/errors.js';
import { isWithin, type Site } from '../domain/sites.js';
import { Flag, hasFlag, partsOf, type Term } from '../domain/values.js';
import type { Machine } from '../engine/machine.js';
import type { Location } from '../ir/instructions.js';
import type { Observer, OperationEvent } from './events.js';

/** What the paths without a failure do after a commit. */
class Successes {
  readonly loops = new Set<Location>();
  readonly timers = new Set<Location>();
  /** For each begin, the records that were committed just before it. */
  readonly committed = new Map<Site | undefined, Set<Term>>();
  /** The records of each send. */
  readonly sent = new Map<Site, Set<Term>>();
}

const successesOf = oncePer<Machine, [], Successes>(() => new Successes());

export function periodicSends(m: Machine): Observer {
  const { loops, timers, committed, sent } = successesOf(m);
  return {
    repeated({ isRoutine, sessions }, loop) {
      if (
        isRoutine &&
        sessions.some(({ phase, begin }) => phase === 'committed' && begin && isWithin(begin, loop))
      ) {
        loops.add(loop.at);
      }
    },
    scheduled({ isRoutine, sessions }, timer) {
      if (isRoutine && sessions.some(({ phase }) => phase === 'committed')) timers.add(timer.at);
    },
    operation({ state, site, operation, session, payload }) {
      if (!state.isRoutine) return;
      if (payload) addTo(sent, site, payload);
      if (operation === 'begin' && session.phase === 'committed') {
        for (const earlier of session.payloads) addTo(committed, site, earlier);
      }
    },
  };
}

/** Whether a timer has led from an error to a site, and a success sets that timer too. */
export const isNextTick = (m: Machine, { faults }: ErrorRecord, { chain }: Site): boolean =>
  chain.some(
    (call) => successesOf(m).timers.has(call.at) && !faults.some(({ site }) => site.chain.includes(call)),
  );

/** Whether records come from a buffer or a variable, which a success may have changed unlike a failure. */
const areFromState = (payload: Term): boolean =>
  hasFlag(payload, Flag.Shared | Flag.Counter) || partsOf(payload).some(({ kind }) => kind === 'object');

/**
 * Whether the send that follows an error would also have followed a success. Final once the entry point has
 * run.
 */
export function isPeriodic(error: ErrorRecord, { m, site, session, payload }: OperationEvent): boolean {
  if (!payload || areFromState(payload)) return false;
  const { loops, committed, sent } = successesOf(m);
  if (!error.loop) {
    // A timer is not followed after a success, so only the clock shows that its records are made anew.
    return (
      isNextTick(m, error, site) &&
      partsOf(payload).some((part) => part.kind === 'term' && part.op === 'volatile')
    );
  }
  const isAttempt = error.table !== undefined && has(error, Status.Counted);
  return (
    !isAttempt &&
    loops.has(error.loop.at) &&
    committed.get(session.begin)?.has(payload) === true &&
    sent.get(site)?.size === 1
  );
}

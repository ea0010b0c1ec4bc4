/*
 * An application-recoverable error ends in a handler that goes on as if nothing had happened. The verdict falls when the path leaves its
 * entry point or starts other work. The error of an abort that cleans up after another error may be logged, unless the
 * producer then goes on to other work.
 */
import { SKIPPED_RECOVERY } from '../../taxonomy/index.js';
import { Reason } from '../domain/doubts.js';
import { has, Status, variantsOf, type ErrorRecord, type Fault } from '../domain/errors.js';
import { contentsOf } from '../domain/heap.js';
import { sharedContents } from '../domain/reachability.js';
import { contains, isWithin, rootOf, type Site } from '../domain/sites.js';
import type { State } from '../domain/state.js';
import { Flag, hasFlag, PROGRESS } from '../domain/values.js';
import type { Exit, Frame } from '../engine/machine.js';
import { reactionsTo } from '../engine/reactions.js';
import type { Location } from '../ir/instructions.js';
import { lastingVariants, variantsOfMistake } from '../kafka/effects.js';
import { certainFaults, reportFault, type Check } from './check.js';
import { surfacedAtExit } from './exits.js';
import { divergence, userSite } from './places.js';

/**
 * Whether the path has passed a test that may always lead here after a failure: one of the work's progress, or in the handler one of a shared
 * flag such as `isStopping`. Any other test excuses nothing: an error that is swallowed on one side of it is swallowed.
 */
const mayAlwaysFollow = ({ facts }: State, { handler }: Fault): boolean =>
  facts.some(
    ({ term, site }) =>
      hasFlag(term, PROGRESS) || (hasFlag(term, Flag.Shared) && handler && isWithin(site, handler)),
  );

const fatalFaults = (error: ErrorRecord): Fault[] =>
  error.table
    ? certainFaults(error, variantsOfMistake(error.table, SKIPPED_RECOVERY), Reason.SharedFlag)
    : [];

const isDropped = (error: ErrorRecord): boolean =>
  has(error, Status.Caught) &&
  !has(error, Status.Surfaced | Status.Recovered | Status.Returned | Status.Reused);

/** Whether a producer has failed to start in the function that made it, and the error has left that function before anything stored it. */
function wasNeverKept({ heap }: State, { producer, table }: ErrorRecord, { site, handler }: Fault): boolean {
  const made = producer.kind === 'term' && producer.op === 'resource' ? producer.site : undefined;
  if (table?.operation !== 'init' || !made || !handler) return false;
  return (
    divergence(made, site).chain.length > divergence(handler, site).chain.length &&
    ![...heap.values()].some((object) => contentsOf(object).includes(producer))
  );
}

/** With callbacks, a handler passes its error on to a function that tests it and starts the next round. That function has swallowed it. */
function withDecidingHandler(fault: Fault, frame: Frame | undefined): Fault {
  const { handler, choices } = fault;
  const test = choices.at(-1)?.site;
  if (!handler || !test || contains(handler.at, test.at) || !isWithin(test, handler)) return fault;
  for (let at = frame; at; at = at.parent)
    if (at.site === test.caller) return { ...fault, handler: at.site.beside(at.closure.fn.at) };
  return fault;
}

/** Whether the last handler has tested which error it is. */
const isListed = ({ choices, handler }: Fault): boolean => choices.some((one) => one.handler === handler);

interface Suspect {
  readonly fault: Fault;
  /** The abort that has followed the error. */
  readonly abort: Site | undefined;
  /** What its path has left in shared state, if it has ended. */
  readonly left?: readonly string[] | undefined;
  /** It is the error of an abort, and nothing else is wrong with the producer that the path goes on with. */
  readonly isOnlyFatal: boolean;
}

export const swallowed: Check = (context) => {
  const cleanUps = new Set<Location>();
  const suspects: Suspect[] = [];
  /** The activation of the last operation. */
  let frame: Frame | undefined;
  /** What every path of an entry point that has committed leaves in shared state. */
  const afterSuccess = new Map<Site, readonly string[]>();
  /** The variants of each operation that a path surfaces or recovers from, if that path may be the only real one. */
  const handled = new Map<Site, bigint>();
  const judge = (
    state: State,
    errors: readonly ErrorRecord[],
    error: ErrorRecord,
    left?: readonly string[],
  ): void => {
    // A known caller goes on with the transaction that it has passed, and its own run judges the outcome.
    if (context.m.entry?.isInTransaction) return;
    const others = errors.filter((other) => other !== error);
    // What is said of an abort's failure speaks for the error that led to it.
    if (!isDropped(error) || others.some(({ table }) => table?.operation === 'abort')) return;
    const isOnlyFatal =
      !left &&
      others.length > 0 &&
      others.every(
        (other) =>
          other.table &&
          isDropped(other) &&
          !has(other, Status.Stored) &&
          !(variantsOf(other) & lastingVariants(other.table)),
      );
    for (const fault of fatalFaults(error).filter((one) => !wasNeverKept(state, error, one)))
      suspects.push({
        abort: error.abort,
        fault: left ? fault : withDecidingHandler(fault, frame),
        left,
        isOnlyFatal,
      });
  };
  const noteSuccess = ({ state, site, kind }: Exit): void => {
    if (kind !== 'return' || !state.sessions.some(({ phase }) => phase === 'committed')) return;
    const left = sharedContents(state);
    afterSuccess.set(
      rootOf(site),
      afterSuccess.get(rootOf(site))?.filter((one) => left.includes(one)) ?? left,
    );
  };
  /** A store does not report the failure if a success stores the same. */
  const isReactedTo = ({ fault, left }: Suspect): boolean => {
    const isAsAfterSuccess =
      left?.every((one) => afterSuccess.get(rootOf(fault.site))?.includes(one)) === true;
    return reactionsTo(context.m, fault).some(({ kind }) => kind !== 'store' || !isAsAfterSuccess);
  };
  return {
    operation({ operation, state, site, session, invocation }) {
      ({ frame } = invocation);
      if (
        operation === 'abort' &&
        (state.errors.some(({ table }) => table?.operation !== 'abort') ||
          session.phase !== 'open' ||
          !session.begin)
      )
        cleanUps.add(userSite(site).at);
    },
    abandoned(state, error, errors) {
      if (!has(error, Status.Stored)) judge(state, errors, error);
    },
    exit(exit) {
      if (exit.state.errors.length === 0) noteSuccess(exit);
      const surfaced = surfacedAtExit(context.m, exit);
      for (const error of exit.state.errors)
        if (exit.state.errors.length === 1 && (surfaced & error.bit || has(error, Status.Recovered)))
          for (const fault of error.faults)
            // An optional callback that is not given is the caller's choice, and so is the error that `??=` keeps.
            if (has(error, Status.Surfaced) || mayAlwaysFollow(exit.state, fault))
              handled.set(fault.site, (handled.get(fault.site) ?? 0n) | fault.mask);
      if (exit.kind !== 'return') return;
      for (const error of exit.state.errors)
        if (!(surfaced & error.bit) && !(error.loop && has(error, Status.Stored)))
          judge(exit.state, exit.state.errors, error, sharedContents(exit.state));
    },
    finish() {
      for (const suspect of suspects) {
        const { fault, abort, isOnlyFatal } = suspect;
        const isExcused =
          context.fatalAborts.has(abort) ||
          !(fault.mask & ~(handled.get(fault.site) ?? 0n)) ||
          (fault.call?.table.operation === 'abort' && cleanUps.has(userSite(fault.site).at) && !isOnlyFatal);
        if (fault.handler && !isExcused && !isReactedTo(suspect))
          reportFault(context, fault, {
            kind: 'swallowed',
            detail: isListed(fault) ? 'listed' : '',
            site: fault.handler,
          });
      }
    },
  };
};

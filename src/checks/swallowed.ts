/*
 * An application-recoverable error ends in a handler that goes on as if nothing had happened. The verdict falls when the path leaves its
 * entry point or starts other work. The error of an abort that cleans up after another error may be logged.
 */
import { Reason } from '../domain/doubts.js';
import { has, Status, type ErrorRecord, type Fault } from '../domain/errors.js';

import { isWithin, type Site } from '../domain/sites.js';
import type { State } from '../domain/state.js';
import { Flag, hasFlag, PROGRESS } from '../domain/values.js';
import { maskOf } from '../domain/variants.js';
import { reactionsTo } from '../engine/reactions.js';
import type { Location } from '../ir/instructions.js';
import { certainFaults, reportFault, type Check } from './check.js';
import { surfacedAtExit } from './exits.js';
import { userSite } from './places.js';

/**
 * Whether the path has passed a test that may always lead here after a failure: one of the work's progress, or in the handler one of a shared
 * flag such as `isStopping`. Any other test excuses nothing: an error that is swallowed on one side of it is swallowed.
 */
const mayAlwaysFollow = ({ facts }: State, { handler }: Fault): boolean =>
  facts.some(
    ({ term, site }) =>
      hasFlag(term, PROGRESS) || (hasFlag(term, Flag.Shared) && handler && isWithin(site, handler)),
  );

export const swallowed: Check = (context) => {
  const cleanUps = new Set<Location>();
  const faults: Fault[] = [];
  /** The variants of each operation that a path surfaces or recovers from, if that path may be the only real one. */
  const handled = new Map<Site, bigint>();
  const judge = (errors: readonly ErrorRecord[], error: ErrorRecord): void => {
    if (
      !error.table ||
      !has(error, Status.Caught) ||
      has(error, Status.Surfaced | Status.Recovered | Status.Returned | Status.Reused)
    )
      return;
    // What is said of an abort's failure speaks for the error that led to it.
    if (errors.some((other) => other !== error && other.table?.operation === 'abort')) return;
    faults.push(
      ...certainFaults(error, maskOf(error.table, 'recoverable') & error.table.raised, Reason.SharedFlag),
    );
  };
  return {
    operation({ operation, state, site, session }) {
      if (
        operation === 'abort' &&
        (state.errors.some(({ table }) => table?.operation !== 'abort') ||
          session.phase !== 'open' ||
          !session.begin)
      )
        cleanUps.add(userSite(site).at);
    },
    abandoned(_state, error, errors) {
      if (!has(error, Status.Stored)) judge(errors, error);
    },
    exit(exit) {
      if (exit.state.errors.length === 0) return;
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
          judge(exit.state.errors, error);
    },
    finish() {
      for (const fault of faults)
        if (
          fault.handler &&
          fault.mask & ~(handled.get(fault.site) ?? 0n) &&
          !cleanUps.has(userSite(fault.site).at) &&
          reactionsTo(context.m, fault).length === 0
        )
          reportFault(context, fault, { kind: 'swallowed', site: fault.handler });
    },
  };
};

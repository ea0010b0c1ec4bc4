/*
 * An application-recoverable error ends in a handler that goes on as if nothing had happened. The verdict falls when the path leaves its
 * entry point or starts other work. The error of an abort that cleans up after another error may be logged.
 */
import { has, Status, type ErrorRecord, type Fault } from '../domain/errors.js';

import type { Site } from '../domain/sites.js';
import { maskOf } from '../domain/variants.js';
import { hasSignalled } from '../engine/error-flow.js';
import type { Location } from '../ir/instructions.js';
import { certainFaults, reportFault, type Check } from './check.js';
import { surfacedAtExit } from './exits.js';
import { userSite } from './places.js';

export const swallowed: Check = (context) => {
  const cleanUps = new Set<Location>();
  const faults: Fault[] = [];
  /** The variants of each operation that some path surfaces or recovers from. Which path is taken may depend on what cannot be seen. */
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
    faults.push(...certainFaults(error, maskOf(error.table, 'recoverable') & error.table.raised));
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
          for (const { site, mask } of certainFaults(error))
            handled.set(site, (handled.get(site) ?? 0n) | mask);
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
          !hasSignalled(context.m, fault)
        )
          reportFault(context, fault, { kind: 'swallowed', site: fault.handler });
    },
  };
};

/*
 * An application-recoverable error ends in a handler that goes on as if nothing had happened. The verdict falls when the path leaves its
 * entry point or starts other work. The error of an abort that cleans up after another error may be logged.
 */
import { has, Status, type ErrorRecord, type Fault } from '../domain/errors.js';

import { maskOf } from '../domain/variants.js';
import { hasSignalled } from '../engine/error-flow.js';
import type { Location } from '../ir/instructions.js';
import { certainFaults, reportFault, type Check } from './check.js';
import { surfacedAtExit } from './exits.js';
import { userSite } from './places.js';

export const swallowed: Check = (context) => {
  const cleanUps = new Set<Location>();
  const faults: Fault[] = [];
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
      if (exit.kind !== 'return' || exit.state.errors.length === 0) return;
      const surfaced = surfacedAtExit(context.m, exit);
      for (const error of exit.state.errors)
        if (!(surfaced & error.bit) && !(error.loop && has(error, Status.Stored)))
          judge(exit.state.errors, error);
    },
    finish() {
      for (const fault of faults)
        if (fault.handler && !cleanUps.has(userSite(fault.site).at) && !hasSignalled(context.m, fault))
          reportFault(context, fault, { kind: 'swallowed', site: fault.handler });
    },
  };
};

/* What a check is, and what the checks have in common. */
import type { FindingKind } from '../analysis/result.js';
import type { ClientId } from '../clients/index.js';
import type { ErrorRecord, Fault } from '../domain/errors.js';
import { isWithin, type Site } from '../domain/sites.js';
import type { Machine } from '../engine/machine.js';
import type { ErrorTests } from '../kafka/error-tests.js';
import type { Observer } from '../kafka/events.js';
import type { Operation } from '../taxonomy/index.js';

/** A finding in terms of sites; `analysis/` maps them to the linted file's nodes. */
export interface Report {
  readonly kind: FindingKind;
  readonly detail?: string;
  readonly site: Site;
  readonly client: ClientId;
  readonly operation: Operation;
  /** The call of that operation. */
  readonly call: Site;
  readonly offender?: Site | undefined;
  readonly related?: Site | undefined;
  /** The error that leads here, with the variants that do. */
  readonly fault?: Fault | undefined;
  readonly quoted?: Readonly<Record<string, string>>;
}

export interface CheckContext {
  readonly m: Machine;
  readonly tests: ErrorTests;
  readonly report: (report: Report) => void;
}

export type Check = (context: CheckContext) => Observer;

/** The faults of an error that are certain, narrowed to the variants in `mask`. */
export function certainFaults(error: ErrorRecord, mask = -1n): Fault[] {
  return error.faults
    .filter((fault) => fault.guesses === '' && (fault.mask & mask) !== 0n)
    .map((fault) => ({ ...fault, mask: fault.mask & mask }));
}

/** Reports a finding about the error of an operation. */
export function reportFault(
  { report }: CheckContext,
  fault: Fault,
  parts: Pick<Report, 'kind' | 'detail' | 'site' | 'offender' | 'related'>,
): void {
  if (fault.call)
    report({
      client: fault.call.table.client,
      operation: fault.call.table.operation,
      call: fault.site,
      fault,
      ...parts,
    });
}

/** The call at which the path to `site` leaves the path to `origin`. */
export function divergence(origin: Site, site: Site): Site {
  const [before, now] = [origin.chain, site.chain];
  return now.find((step, depth) => step !== before[depth]) ?? site;
}

/** The call that leads from a handler to `site`, or `site` itself if it is in the handler or not under it. */
export function callFrom(handler: Site | undefined, site: Site): Site {
  return (
    (handler && isWithin(site, handler)
      ? site.chain.find((step) => step.caller === handler.caller)
      : undefined) ?? site
  );
}

/** What makes an operation run again after a fault: a loop, a call that leads back, or the second call itself. */
export function repetitionOf(error: ErrorRecord, fault: Fault, site: Site): Site {
  if (error.loop && isWithin(site, error.loop)) return error.loop;
  return fault.handler && isWithin(site, fault.handler)
    ? callFrom(fault.handler, site)
    : divergence(fault.site, site);
}

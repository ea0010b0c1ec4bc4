/* What a check is, and what the checks have in common. */
import type { ClientId } from '../../clients/index.js';
import { Reason } from '../domain/doubts.js';
import type { ErrorRecord, Fault } from '../domain/errors.js';
import type { Site } from '../domain/sites.js';
import type { Machine } from '../engine/machine.js';
import type { ErrorTests } from '../kafka/error-tests.js';
import type { Observer } from '../kafka/events.js';
import type { Operation } from '../../taxonomy/index.js';
import type { FindingKind } from './finding-kind.js';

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
  /** The error before it, or one of the application's own. It only shows in the trace. */
  readonly earlier?: Fault | undefined;
  /** Identifies the producer, for a mistake that is reported once for each. */
  readonly producer?: string;
  readonly quoted?: Readonly<Record<string, string>>;
  /** Only the imported file that has the code can tell whether it holds. Here it is inherited or dropped. */
  readonly needsOwner?: boolean;
  /** Withdraws the report. It is asked once all entry points have run. */
  readonly unless?: () => boolean;
}

export interface CheckContext {
  readonly m: Machine;
  readonly tests: ErrorTests;
  readonly fatalAborts: Pick<ReadonlySet<Site | undefined>, 'has'>;
  readonly report: (report: Report) => void;
}

export type Check = (context: CheckContext) => Observer;

/** The faults of an error that have no doubt but for the `harmless` reasons, narrowed to the variants in `mask`. */
export function certainFaults(error: ErrorRecord, mask = -1n, harmless = 0): Fault[] {
  return error.faults
    .filter((fault) => ((fault.doubt?.reasons ?? 0) & ~harmless) === 0 && (fault.mask & mask) !== 0n)
    .map((fault) => ({ ...fault, mask: fault.mask & mask }));
}

/** The same, and the faults that are assumed to have passed a test that is never true. Their variants are only stand-ins, so any will do. */
export const certainOrAssumedFaults = (error: ErrorRecord, mask: bigint, harmless: number): Fault[] => [
  ...certainFaults(error, mask, harmless),
  ...certainFaults(error, -1n, harmless | Reason.NeverTrue).filter(
    ({ doubt }) => doubt?.reason === Reason.NeverTrue,
  ),
];

/** The parts of a report that is about a call, and is placed there. */
export const about = ({ client, operation, site }: Pick<Report, 'client' | 'operation' | 'site'>) =>
  ({ client, operation, site, call: site }) as const;

/** Reports a finding about the error of an operation. */
export function reportFault(
  { report }: Pick<CheckContext, 'report'>,
  fault: Fault,
  parts: Omit<Report, 'client' | 'operation' | 'call' | 'fault'>,
): void {
  if (!fault.call) return;
  const { client, operation } = fault.call.table;
  report({ client, operation, call: fault.site, fault, ...parts });
}

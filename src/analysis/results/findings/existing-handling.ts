/* What a program already does, so that the advice of a finding does not ask for it. */
import type { Report } from '../../checks/check.js';
import type { TestRecord } from '../../checks/errors/error-checks.js';
import { rootOf, type Site } from '../../domain/sites.js';
import type { Run } from '../runs/run-checks.js';

/**
 * Whether the entry point of a report replaces its producer after some error, if only behind a test that is
 * never true.
 */
export function recreatesProducer({ fates, intended }: Run, { call }: Report): boolean {
  const entry = rootOf(call).at;
  return [...fates, ...(intended?.fates ?? [])].some(
    ({ fate, faults }) => fate === 'replaced' && faults.some(({ site }) => rootOf(site).at === entry),
  );
}

/** Whether every path on which the call of a report fails replaces the producer, or exits. */
export function isRecovered({ fates }: Run, { call }: Report): boolean {
  const own = fates.filter(({ faults }) => faults.some(({ site }) => site === call));
  return own.length > 0 && own.every(({ fate }) => fate === 'replaced' || fate === 'exits');
}

/** The tests that some errors pass, in the handlers that reach the test at a site. */
export function liveTestsBeside({ tests }: Run, { at }: Site): TestRecord[] {
  const handlers = new Set([...(tests.get(at)?.faults.values() ?? [])].map(({ handler }) => handler));
  return [...tests.values()].filter(
    ({ canBeTrue, faults }) => canBeTrue && [...faults.values()].some(({ handler }) => handlers.has(handler)),
  );
}

/*
 * Finds a loop or a retry helper in which one test for abortable errors serves both the commit and the abort:
 *
 *   let last = await tryCommit();
 *   while (last?.isTxnRequiresAbort) last = await tryAbort();
 *
 * No error of an abort passes that test, so the first run never reaches the second abort. A module with such
 * a test runs again, and lets the abort's errors pass. A guard such as `&& !hasAborted` is then evaluated
 * like any other code.
 */
import type { Report } from '../../checks/check.js';
import type { TestRecord } from '../../checks/errors/error-checks.js';
import { assumedBranchOf, isSamePlace } from '../../checks/queries/never-true.js';
import { alternativesOf, questionOf } from '../../checks/queries/questions.js';
import type { Fault } from '../../domain/errors.js';
import type { Site } from '../../domain/sites.js';
import { finalAbortVariants } from '../../kafka/effects.js';
import type { AssumedPasses } from '../../kafka/error-tests.js';
import type { Run, RunOptions } from './run-checks.js';

/**
 * Whether an abort repeats the failed one. A clean-up after a deliberate abort does not: it is another call,
 * in a handler that also gets the errors of other operations.
 */
function isRepetition({ site, handler }: Fault, abort: Site, tests: readonly TestRecord[]): boolean {
  // The tests are from the first run, whose sites are other objects, so only locations can be compared.
  const tested = tests
    .flatMap(({ faults }) => [...faults.values()])
    .filter((fault) => fault.handler?.at === handler?.at);
  const isOfAbort = ({ call }: Fault): boolean => call?.table.operation === 'abort';
  const ofOthers = new Set(tested.filter((fault) => !isOfAbort(fault)).map((fault) => fault.handler));
  return abort === site || !tested.some((fault) => isOfAbort(fault) && ofOthers.has(fault.handler));
}

/** Adds the aborts that a loop would repeat after an abortable error. */
export function withAbortableRun(real: Run, runAgain: (options: RunOptions) => Run): Run {
  const shared = [...real.tests.values()].filter(({ mayRepeatAbort }) => mayRepeatAbort);
  if (shared.length === 0) return real;
  const assumedPasses: AssumedPasses = (condition, _site, { call, mask }) =>
    call?.table.operation === 'abort' &&
    alternativesOf(condition)
      .map(questionOf)
      .some((asked) =>
        shared.some((one) => one.property === asked?.property && one.expected === asked.expected),
      )
      ? mask & finalAbortVariants(call.table)
      : 0n;
  const assumed = runAgain({ assumedPasses });
  real.budget.spent += assumed.budget.spent;
  const repeats = assumed.reports.flatMap<Report>((report) => {
    const { kind, fault, offender } = report;
    const test = fault && assumedBranchOf(fault);
    if (kind !== 'abort-loop' || !test || !offender || !isRepetition(fault, offender, shared)) return [];
    if (real.reports.some((other) => other.kind === kind && isSamePlace(other.offender, offender))) return [];
    // The variants were only placeholders, so the finding names none.
    return {
      ...report,
      kind,
      detail: 'abortable',
      related: test,
      fault: { ...fault, mask: 0n, doubt: undefined },
    };
  });
  return {
    ...real,
    consumers: new Map([...real.consumers, ...assumed.consumers]),
    reports: [...real.reports, ...repeats],
  };
}

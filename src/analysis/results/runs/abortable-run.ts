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
import type { CheckReport } from '../../checks/check.js';
import type { TestRecord } from '../../checks/errors/error-checks.js';
import { assumedBranchOf, isSamePlace } from '../../checks/queries/never-true.js';
import { alternativesOf, questionOf } from '../../checks/queries/questions.js';
import type { ErrorOrigin } from '../../domain/errors.js';
import type { Site } from '../../domain/sites.js';
import { finalAbortVariants } from '../../kafka/effects.js';
import type { AssumedPasses } from '../../kafka/error-tests.js';
import type { Run, RunOptions } from './run-checks.js';

/**
 * Whether an abort repeats the failed one. A clean-up after a deliberate abort does not: it is another call,
 * in a handler that also gets the errors of other operations.
 */
function isRepetition({ site, handler }: ErrorOrigin, abort: Site, tests: readonly TestRecord[]): boolean {
  // The tests are from the first run, whose sites are other objects, so only locations can be compared.
  const tested = tests
    .flatMap(({ origins }) => [...origins.values()])
    .filter((origin) => origin.handler?.at === handler?.at);
  const isOfAbort = ({ call }: ErrorOrigin): boolean => call?.table.operation === 'abort';
  const ofOthers = new Set(tested.filter((origin) => !isOfAbort(origin)).map((origin) => origin.handler));
  return abort === site || !tested.some((origin) => isOfAbort(origin) && ofOthers.has(origin.handler));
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
  const repeats = assumed.reports.flatMap<CheckReport>((report) => {
    const { kind, origin, offender } = report;
    const test = origin && assumedBranchOf(origin);
    if (kind !== 'abort-loop' || !test || !offender || !isRepetition(origin, offender, shared)) return [];
    if (real.reports.some((other) => other.kind === kind && isSamePlace(other.offender, offender))) return [];
    // The variants were only placeholders, so the finding names none.
    return {
      ...report,
      kind,
      detail: 'abortable',
      related: test,
      origin: { ...origin, mask: 0n, doubt: undefined },
    };
  });
  return {
    ...real,
    consumers: new Map([...real.consumers, ...assumed.consumers]),
    reports: [...real.reports, ...repeats],
  };
}

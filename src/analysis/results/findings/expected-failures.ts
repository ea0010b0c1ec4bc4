/*
 * Chooses the operation that the report of a handler names. A handler that swallows the errors of several
 * operations has a finding for each, and the first is reported, which is often that of the begin. But readers
 * expect the commit or a send to fail, and take a report about the begin for a rare case.
 */
import type { Operation } from '../../../taxonomy/index.ts';
import type { Finding } from '../../result.ts';

/** From the operation that readers most expect to fail. */
const EXPECTED_TO_FAIL: readonly Operation[] = ['commit', 'send', 'sendOffsets', 'abort', 'init', 'begin'];

const isSameHandling = (a: Finding, b: Finding): boolean =>
  a.kind === b.kind && a.detail === b.detail && a.node === b.node && a.remote?.line === b.remote?.line;

/** Sets {@link Finding.describedAs} if the handler has the same mistake after a more expected failure. */
function withExpectedFailure(finding: Finding, all: readonly Finding[]): Finding {
  if (!['swallowed', 'receipt', 'ignored-failure'].includes(finding.kind)) return finding;

  const alike = all.filter((other) => isSameHandling(other, finding));
  for (const operation of EXPECTED_TO_FAIL) {
    if (operation === finding.operation) break;
    const expected = alike.find((other) => other.operation === operation);
    // Only the finding of an init or a begin knows that the handler is in a consumer's start-up.
    if (expected) return { ...finding, describedAs: { ...expected, startsConsumer: finding.startsConsumer } };
  }
  return finding;
}

export function withExpectedFailures(findings: readonly Finding[]): Finding[] {
  const all = findings.flatMap((finding) => finding.ofHandler ?? finding);
  return findings.map((finding) =>
    finding.ofHandler
      ? { ...finding, ofHandler: withExpectedFailure(finding.ofHandler, all) }
      : withExpectedFailure(finding, all),
  );
}

/*
 * Rule: no-dead-error-check
 *
 * Reports a test on an error that is never true. error-checks.ts collects the tests.
 *
 * Reported:
 *   await tx.send(record).catch((error) => {
 *     if (error.type === 'PRODUCER_FENCED') console.error('fenced');
 *     throw error;
 *   });
 * Accepted:
 *   await tx.send(record).catch((error) => {
 *     if (error.type === 'INVALID_PRODUCER_EPOCH') console.error('fenced');
 *     throw error;
 *   });
 */
import { neverOccurs, type ClientId } from '../../../clients/index.ts';
import { isCanonicalName } from '../../../taxonomy/index.ts';
import { encloses } from '../../domain/sites.ts';
import { functionsLeadingTo, hasFollowedErrorsTo } from '../../engine/limits/gaps.ts';
import type { Entry, Interpreter } from '../../engine/interpreter.ts';
import { readsProperty } from '../../ir/property-reads.ts';
import type { CheckContext } from '../check.ts';
import { asksForOtherApi } from './other-api-errors.ts';
import { isAboutKafka, isOwnField, NAMING, quotedPartsOf } from './tested-properties.ts';
import { callsParameter, hasUnseenCallers, namedFunctionAround } from '../queries/unseen-callers.ts';
import type { TestRecord } from './test-record.ts';

/** The entry points that pass a transaction to unknown code. */
type EscapingEntries = ReadonlySet<Entry | undefined>;

/**
 * Whether a test is false for every error that reaches it. If `seesAll` is false, errors that the analysis
 * did not follow may reach it too, so it must be false for every error of the client.
 */
function isDead(record: TestRecord, seesAll: boolean): boolean {
  const { property, expected, canBeTrue, seesOtherErrors, origins } = record;
  if (canBeTrue) return false;
  // Applications and wrappers port the names of KIP-1050 to every client.
  if (typeof expected === 'string' && isCanonicalName(expected)) return false;
  // A test that does not look like Kafka's, such as `error.code === 'E42'`, is reported only if it compares a
  // field that names the error, and only the client's errors reach it.
  const isIdentityComparison = property !== 'instanceof' && expected !== undefined && NAMING.has(property);
  if (!isAboutKafka(record) && (seesOtherErrors || !isIdentityComparison)) return false;
  if (seesAll) return true;

  return [...origins.values()].every(
    ({ call }) =>
      call && (record.names === 'missing' || neverOccurs(call.table.client, property, expected ?? true)),
  );
}

/** Whether a caller that has nothing to do with transactions may bring its own errors to a test. */
function mayGetOtherErrors(interpreter: Interpreter, { site, contexts, origins }: TestRecord): boolean {
  const fn = namedFunctionAround(interpreter, site);
  const isInHandler = [...origins.values()].every(({ handler }) => handler && encloses(handler.at, site.at));
  // The errors of a `catch` depend on the callers only if they supply its code, as in `try { await fn(); }`.
  if (isInHandler && !(fn && callsParameter(fn))) return false;
  return !fn || hasUnseenCallers(interpreter, fn, contexts);
}

/**
 * Whether a search through `error.errors`, which the analysis does not follow to its end, may lead to a test.
 * It can be in the test's callers, or in a helper of theirs such as `flatten(error)`.
 */
function mayGetNestedErrors({ project: { linted } }: Interpreter, { site }: TestRecord): boolean {
  const readers = linted.functions.filter((fn) => readsProperty([fn], 'errors'));
  if (readers.length === 0) return false;
  const callers = functionsLeadingTo(linted, site.at);
  return (
    callers.length === 0 ||
    readers.some(({ at }) => functionsLeadingTo(linted, at).some((fn) => callers.includes(fn)))
  );
}

/** Whether the analysis has followed every error of the client that can reach a test. */
function seesAllErrors(
  interpreter: Interpreter,
  record: TestRecord,
  escapingEntries: EscapingEntries,
): boolean {
  if (!hasFollowedErrorsTo(interpreter, record.site.at)) return false;
  // The runner's own error is fully known, but its `cause` can be any error.
  if (record.ofRunner) return record.ofRunner === 'error';
  // Errors of other operations may reach the test unseen if it is in another file, or if unknown code gets
  // the transaction.
  return (
    record.site.at.file === interpreter.project.linted.file &&
    !mayGetNestedErrors(interpreter, record) &&
    record.entries.isDisjointFrom(escapingEntries)
  );
}

/** Whether a handler that leads to a test also catches errors that the application throws itself. */
const getsApplicationErrors = ({ applicationErrorHandlers }: Interpreter, { origins }: TestRecord): boolean =>
  [...origins.values()].some(({ handler }) => handler && applicationErrorHandlers.has(handler));

/** Whether errors that the analysis has not followed, and that are not the client's, may reach a test. */
export const maySeeOtherErrors = (interpreter: Interpreter, record: TestRecord): boolean =>
  !hasFollowedErrorsTo(interpreter, record.site.at) ||
  mayGetOtherErrors(interpreter, record) ||
  getsApplicationErrors(interpreter, record);

/** Whether a test may be meant for an error that does not come from this client. */
function mayAskForOtherError(
  { interpreter, tests }: CheckContext,
  record: TestRecord,
  client: ClientId,
): boolean {
  // The project sets this field or name itself, or the plugin's settings declare the name.
  if (isOwnField(interpreter, record) || tests.declaredCategory(record.expected)) return true;
  return record.seesOtherErrors && asksForOtherApi(record, client);
}

export function reportIfDead(
  context: CheckContext,
  record: TestRecord,
  escapingEntries: EscapingEntries,
): void {
  const [origin] = record.origins.values();
  if (!origin?.call) return; // no operation's error reaches the test
  const { client, operation } = origin.call.table;
  const seesAll = seesAllErrors(context.interpreter, record, escapingEntries);
  if (mayAskForOtherError(context, record, client) || !isDead(record, seesAll)) return;

  context.report({
    kind: 'dead-test',
    detail: record.ofRunner === 'error' ? 'runner' : 'unmatched',
    site: record.site,
    client,
    operation,
    call: origin.site,
    quoted: {
      ...quotedPartsOf(record),
      path: record.path.join('.'),
      ...(record.matchesSomeError && { shadowed: 'true' }),
    },
  });
}

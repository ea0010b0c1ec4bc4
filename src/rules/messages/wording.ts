/* The phrases that fill the placeholders of the rules' messages. */
import type { Finding, NamedError, RemoteLocation } from '../../analysis/result.ts';
import { methodsOf, profileOf, type ErrorVariant } from '../../clients/index.ts';
import { categoryOfError } from '../../clients/overrides.ts';
import { breaksOnFailedSend, commitsWithCallback } from '../../clients/derived-facts.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { enclosingFunction } from '../../support/syntax/enclosing.ts';
import { isFunction } from '../../support/syntax/node-kinds.ts';
import { lastNameOf } from '../../support/syntax/static-name.ts';
import { categoryOf, rowOf, type Category, type RowId } from '../../taxonomy/index.ts';
import { errorNameAmong, RESUMABLE_TESTS } from './error-spelling.ts';
import { coversCommitInDoubt, recoveryAdvice, recoveryAfterAbort, withRecovery } from './recovery-advice.ts';
import type { Advice } from './remedies.ts';

/** These only lead to an operation, as in `send.call(producer)`, and are not its name. */
const INDIRECT_CALLS: readonly string[] = ['call', 'apply', 'then', 'catch', 'map', 'forEach', 'on'];

/** The errors that most readers have met. A message names the first that applies. */
const FAMILIAR: readonly RowId[] = [
  'TimeoutException',
  'ProducerFencedException',
  'InvalidProducerEpochException',
  'TransactionAbortableException',
];

/**
 * The error that a message gives as its example. It has no name if the client has none for any error of the
 * finding.
 */
interface Example {
  readonly category: Category;
  readonly error: NamedError | undefined;
}

type Errors = Pick<Finding, 'rows' | 'variants' | 'client' | 'operation'> &
  Partial<Pick<Finding, 'isGuessed' | 'followsAbort'>>;

/** Chooses a finding's example: a familiar error that has a name, preferably of a category in `about`. */
export function exampleOf(
  { rows, variants, client, operation, isGuessed }: Errors,
  about: readonly Category[] = [],
): Example | undefined {
  const categoryIn = (variant: ErrorVariant): Category => categoryOfError(client, variant, operation);
  const familiar = [...FAMILIAR, ...rows].flatMap((row) =>
    [...variants].filter((variant) => variant.row === row),
  );
  const candidates = [...familiar.filter((variant) => about.includes(categoryIn(variant))), ...familiar];

  const nameOf = (variant: ErrorVariant): NamedError | undefined => {
    const { row } = variant;
    if (row === 'unknown' || row === 'local') return undefined;
    // librdkafka can flag a timeout's or a fencing code as abortable, which would be a confusing example.
    const isAbortable = categoryIn(variant) === 'producer-abortable';
    if (isAbortable && categoryOf(row, operation) !== 'producer-abortable') return undefined;
    // An error that KIP-1050 does not list is application-recoverable only by default. librdkafka survives
    // many of those, such as a record that is too large, so they are no example of a broken producer.
    if (about.includes('application-recoverable') && !rowOf(row).inKip && !breaksOnFailedSend(client)) {
      return undefined;
    }
    const alike = [...variants].filter(
      (other) => other.row === row && categoryIn(other) === categoryIn(variant),
    );
    // An unidentified client may not have Java's names.
    const nameInClient =
      isGuessed && profileOf(client).hasAssumedErrors
        ? undefined
        : errorNameAmong(alike, row, client, operation);
    const name = nameInClient ?? (row === 'TimeoutException' ? 'a timeout' : undefined);
    return name === undefined ? undefined : { row, name };
  };

  const example = candidates.find(nameOf) ?? candidates[0];
  return example && { category: categoryIn(example), error: nameOf(example) };
}

/**
 * Names a category, and one of its errors if the client has a name for it: "a producer-retriable error such
 * as ERR__TIMED_OUT".
 */
export function errorPhrase(errors: Errors, about?: readonly Category[]): string {
  // An abort is refused after the familiar errors that break a producer, so those are not the danger.
  const isAboutUnknown = errors.followsAbort && about?.includes('application-recoverable');
  if (isAboutUnknown && errors.rows.has('unknown')) return 'an unknown error';

  const example = exampleOf(errors, about);
  if (!example) return 'an error';
  const { category, error } = example;
  const phrase = `${/^[aeiou]/.test(category) ? 'an' : 'a'} ${category} error`;
  return error ? `${phrase} such as ${error.name}` : phrase;
}

/**
 * The name by which the code calls an operation, which may be an alias such as a promisified method.
 * Otherwise the client's own.
 */
function methodOf({ client, operation, call, remoteCall, method }: Finding): string {
  const called = call.type === T.CallExpression && !remoteCall ? lastNameOf(call.callee) : undefined;
  if (called !== undefined && !INDIRECT_CALLS.includes(called)) return called;
  return method ?? methodsOf(client, operation)[0]?.name ?? operation;
}

const lineTextOf = (node: TSESTree.Node, remote: RemoteLocation | undefined): string =>
  remote ? `${remote.file}:${remote.line}` : `line ${node.loc.start.line}`;

/** What to do with the records of a commit that may have succeeded. */
const DO_NOT_RESEND = 'do not resend the records';

/** The same for a timer, whose next run reads the unsent records again. */
export const LEAVE_TO_NEXT_RUN = 'leave the records to the next run (readers must skip duplicates)';

/** Whether a throw from the handler would be an uncaught exception, as in a callback of node-rdkafka. */
export function isInErrorCallback({ client, handler, node }: Finding): boolean {
  if (!commitsWithCallback(client)) return false;
  const place = handler ?? node;
  return isFunction(place) || enclosingFunction(place)?.async === false;
}

const INSTEAD_OF_RETHROW = {
  'own-loop': 'give up this attempt',
  'outer-loop': 'throw the error to a new `catch` inside the loop',
  server: 'make the route respond with an error',
  worker: 'make sure that failed records come again',
} as const;

/** The words for a rethrow, or for what to do where nothing would catch it. */
export function passErrorOn(finding: Finding, rethrow = 'rethrow the error'): string {
  if (finding.isLastHandler) return 'give up this attempt';
  if (isInErrorCallback(finding)) return 'pass the error to your caller';
  return finding.endedByRethrow ? INSTEAD_OF_RETHROW[finding.endedByRethrow] : rethrow;
}

/** The condition under which a failed commit or abort may be repeated, in the client's own terms. */
export function ifResumable({ client }: Finding): string {
  const test = RESUMABLE_TESTS[client];
  return test === undefined ? 'after a timeout' : `if \`${test}\``;
}

/** How to pass a failure on. A timer's run must end altogether, or it would mark the records as sent. */
export const passFailureOn = (finding: Finding, rethrow?: string): string =>
  finding.isLastHandler
    ? 'end the whole run without marking its records as sent'
    : passErrorOn(finding, rethrow);

/** What to do with a transaction that accepts only an abort. */
export const abortAdvice = (finding: Finding): Advice =>
  finding.isInConsumer
    ? recoveryAdvice(finding)
    : withRecovery(finding, `Abort, and ${passFailureOn(finding)}`, recoveryAfterAbort(finding));

/** The placeholders that all messages can use, besides those of {@link Finding.quoted}. */
export interface Words extends Record<string, Advice> {
  /** The method whose error or promise the finding is about: "`send()`". */
  readonly method: string;
  /** The same with its place: "`send()` (line 11)", or "`send()` (outbox.ts:11)" in another file. */
  readonly call: string;
  /** See {@link errorPhrase}. */
  readonly error: string;
  /** See {@link recoveryAdvice}. */
  readonly recovery: Advice;
  /** The sentence before `recovery` that says what to do with a failed commit's records, or nothing. */
  readonly afterFailedCommit: string;
  /** {@link DO_NOT_RESEND} or {@link LEAVE_TO_NEXT_RUN}. */
  readonly leaveRecords: string;
  /** The client, as the first word of a sentence. */
  readonly client: string;
  /** The place of {@link Finding.related}: "line 11" or "outbox.ts:11". */
  readonly place: string;
  /** The same with its preposition. */
  readonly at: string;
}

/**
 * The placeholders of a finding's message.
 *
 * @param about - The categories of errors that the message is about.
 */
export function wordsOf(finding: Finding, about?: readonly Category[]): Words {
  const method = `\`${methodOf(finding)}()\``;
  const label = finding.clientName;
  const remote = finding.remoteRelated ?? (finding.related ? undefined : finding.remoteCall);
  const place = lineTextOf(finding.related ?? finding.call, remote);
  const leaveRecords =
    finding.timerOverlap === 'ticks' && !finding.isInConsumer ? LEAVE_TO_NEXT_RUN : DO_NOT_RESEND;
  return {
    ...finding.quoted,
    method,
    call: `${method} (${lineTextOf(finding.call, finding.remoteCall)})`,
    error: errorPhrase(finding, about),
    recovery: recoveryAdvice(finding),
    afterFailedCommit: coversCommitInDoubt(finding) ? '' : `After a failed commit, ${leaveRecords}. `,
    leaveRecords,
    // A package name keeps its case; a description is capitalised.
    client: /^(?:an?|the|this) /.test(label) ? label.charAt(0).toUpperCase() + label.slice(1) : label,
    place,
    at: `${remote ? 'at' : 'on'} ${place}`,
  };
}

/* Judges a repair in a function that other files call, by what those callers can see of it. */
import type { Analysis, Caller, EntryPoint, ErrorOutcome } from '../../analysis/result.js';
import { breaksOnFailedEnd } from '../../clients/possible-clients.js';
import { contains, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { lastNameOf } from '../../support/syntax/static-name.js';
import { nodesIn } from '../../support/syntax/walk.js';
import { NEEDS_REVIEW, OTHER_FILES_CALL, SAFE, weakest, type Applicability } from '../applicability.js';
import { parsedFiles } from '../calls.js';
import type { FixContext } from '../candidate.js';
import type { ToOld } from '../editing/change.js';
import { statementsBefore } from '../editing/statements.js';
import { isResponse } from '../preconditions/after-abort.js';
import { bound } from '../preconditions/consumers.js';
import { hasOneClient } from '../preconditions/callers.js';
import { isErrorDiscarded } from '../preconditions/discarded-error.js';
import {
  mayNeedSecondAbort,
  NEVER_REUSED,
  outcomesInCallers,
  outcomesOf,
  safetyOfOutcomes,
} from './recovery.js';

/**
 * The tier of a repair that removes a retry and adds no exit.
 *
 * @param after - The analysis of the changed text.
 */
export function safetyForCallers(context: FixContext, after: Analysis, toOld: ToOld): Applicability {
  const { finding } = context;
  if (finding.deadTest) return SAFE;
  if (finding.kind === 'abort-loop') {
    if (!endsAsBefore(context, after, toOld)) return OTHER_FILES_CALL;
    if (isErrorDiscarded(context, finding.offender ?? finding.call)) return SAFE;
    // The callers may get another error than before, and retry it. That is wrong after a commit, and with a
    // broken producer.
    if (after.allFindings.some(({ kind }) => kind === 'abort-after-commit')) return OTHER_FILES_CALL;
    if (!mayNeedSecondAbort(finding) && isNeverReused(outcomesOf(finding, after, toOld))) return NEEDS_REVIEW;
  }
  // The function now fails where a second attempt could succeed, so each caller must deal with a failure.
  const outcomes = outcomesInAllCallers(context, after, toOld);
  const isHandled =
    outcomes?.every(({ isPassedOn }) => isPassedOn) && (finding.kind === 'resend' || isNeverReused(outcomes));
  return outcomes && isHandled
    ? weakest(NEEDS_REVIEW, safetyOfOutcomes(finding, outcomes))
    : OTHER_FILES_CALL;
}

const isNeverReused = (outcomes: readonly ErrorOutcome[]): boolean =>
  outcomes.every(({ fate }) => NEVER_REUSED.includes(fate));

const endingOf = ({ fate, isFailure }: ErrorOutcome): string =>
  fate === 'exits' ? fate : isFailure ? 'throws' : 'returns';

/** Whether, after a failed abort, the function throws, returns or exits only as it could with the retry. */
function endsAsBefore(context: FixContext, after: Analysis, toOld: ToOld): boolean {
  const { finding, analysis } = context;
  // A caller may pass in the producer of another client, whose second abort can succeed.
  if (breaksOnFailedEnd(finding.client) && !hasOneClient(context)) {
    const outer = outcomesOf(
      finding,
      { entryPoints: after.callers().flatMap(({ entryPoints }) => entryPoints) },
      toOld,
    );
    if (outer.some(({ client }) => !breaksOnFailedEnd(client))) return false;
  }
  // The error of the second abort took the place of the first one's.
  const before = analysis.entryPoints
    .flatMap(({ outcomes }) => outcomes)
    .filter(
      ({ operation, call }) =>
        operation === 'abort' && [finding.call, finding.node].some((code) => contains(code, call)),
    )
    .map(endingOf);
  const now = outcomesOf(finding, after, toOld).map(endingOf);
  return now.length > 0 && now.every((ending) => before.includes(ending));
}

/**
 * What the callers do with the errors of a finding. Undefined if a call was not followed, or if a caller
 * has answered already or mishandles the transaction after a failure.
 */
function outcomesInAllCallers(
  context: FixContext,
  after: Analysis,
  toOld: ToOld,
): ErrorOutcome[] | undefined {
  const { finding } = context;
  const outer = context.hasUnknownImporters() ? undefined : outcomesInCallers(finding, after, toOld);
  if (!outer) return undefined;
  const own = outcomesOf(finding, after, toOld);
  const entries = after.entryPoints.filter(({ outcomes }) =>
    outcomes.some((outcome) => own.includes(outcome)),
  );
  const isUnderstood = (caller: Caller): boolean =>
    !caller.kinds.has('commit-after-failed-send') &&
    !caller.kinds.has('left-open') &&
    !answersFirst(context, caller) &&
    entries.every((entry) => followsAllUses(context, caller, entry));
  // The changed file may also call the function itself, as from a timer.
  const unhandled = own.filter(({ isFailure, isPassedOn }) => isFailure && !isPassedOn);
  return after.callers().every(isUnderstood) ? [...outer, ...unhandled] : undefined;
}

/** After `res.sendStatus(202)` or `channel.ack(message)`, an error no longer reaches the sender. */
function answersFirst({ analysis, parse }: FixContext, { file, operating }: Caller): boolean {
  const source = parsedFiles(analysis, parse)(file);
  if (!source) return true;
  const answers = (statement: TSESTree.Node): boolean =>
    statement.type === T.ExpressionStatement &&
    nodesIn(source, statement).some(
      (node) =>
        node.type === T.CallExpression &&
        enclosingFunction(node) === enclosingFunction(statement) &&
        !operating.has(node.range[1]) &&
        (isResponse(source, node, '') || /^(?:ack|resolveOffset)$/.test(lastNameOf(node.callee) ?? '')),
    );
  return nodesIn(source, source.ast).some(
    (node) =>
      node.type === T.CallExpression &&
      operating.has(node.range[1]) &&
      statementsBefore(node, 0).some(answers),
  );
}

function nameOf(fn: TSESTree.Node): string | undefined {
  const { parent = fn } = fn;
  const holder =
    'key' in parent ? parent.key : 'left' in parent ? parent.left : 'id' in parent ? parent.id : null;
  return lastNameOf(holder ?? ('id' in fn ? fn.id : null) ?? fn);
}

/**
 * Whether the analysis of a file has seen how it uses an entry point of the changed file. It has not if a
 * call such as `services[name].publish()` was never resolved, or for `setTimeout(publish)`.
 */
function followsAllUses(
  { analysis, parse }: FixContext,
  { file, entryPoints, followed }: Caller,
  { node }: EntryPoint,
): boolean {
  const name = node && nameOf(node);
  if (name === undefined) return true;
  const source = parsedFiles(analysis, parse)(file);
  const isRegistered = entryPoints.some((entry) => entry.node === node);
  return (
    source !== undefined &&
    nodesIn(source, source.ast)
      .filter((use) => lastNameOf(use) === name && use.type !== T.Literal)
      .map(bound)
      .every((use) => {
        const { parent } = use;
        if (parent?.type !== T.CallExpression) return true;
        return followed.has(parent.range[1]) || (parent.callee !== use && isRegistered);
      })
  );
}

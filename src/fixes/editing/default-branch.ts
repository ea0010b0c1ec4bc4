import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { alwaysLeaves, exitsOf } from '../../syntax/exits.js';
import { listedErrorsOf } from '../../syntax/listed-errors.js';
import { variableNamed } from '../../syntax/variables.js';
import { categoryOf } from '../../taxonomy/index.js';
import { RECOVERS, safeIf } from '../applicability.js';
import type { Candidate, FixContext, Source } from '../candidate.js';
import { hasExternalEffects, hasOtherFailures, performs } from '../preconditions/effects.js';
import { recoversByItself } from '../preconditions/handlers.js';
import { rowNamed } from '../rules/no-dead-error-check.js';
import { inserted, removed, replaced, type Change } from './change.js';
import { withoutIf } from './dead-branch.js';
import { namesIn } from './names.js';
import { isOnlyRethrowAfter, unwrappedTry } from './unwrapped-try.js';

type Branch = TSESTree.IfStatement | TSESTree.SwitchCase;

/** Whether a test selects an application-recoverable error: it, or a constant or function that it uses, has Java's or a client's name for one. */
function selectsRecoverable(source: Source, test: TSESTree.Node): boolean {
  const own = source.getText(test);
  const used = [...namesIn(source, test)].flatMap((name) => variableNamed(source, name, test)?.defs ?? []);
  const texts = used.map(({ node }) => (node.type === T.CatchClause ? '' : source.getText(node)));
  const text = own.includes('Exception') ? own : [own, ...texts].join();
  const isRecoverable = (word: string): boolean => {
    const row = rowNamed(word);
    return row !== undefined && categoryOf(row, 'commit') === 'application-recoverable';
  };
  return (
    !/^!|[( ]!|!=/.test(own) &&
    (/ERR__(?:FENCED|FATAL)\b|\.isFatal\b/.test(text) || (text.match(/\w+/g) ?? []).some(isRecoverable))
  );
}

/** Whether TypeScript accepts a branch only because its test has narrowed the type of the error. */
function needsNarrowing(
  { sourceCode, target }: FixContext,
  handler: TSESTree.CatchClause,
  branch: Branch,
): boolean {
  if (
    !target.isTyped ||
    branch.type !== T.IfStatement ||
    !/instanceof|\w\(/.test(sourceCode.getText(branch.test))
  )
    return false;
  const [start, end] = branch.consequent.range;
  return sourceCode
    .getDeclaredVariables(handler)
    .some(({ references }) =>
      references.some(
        ({ identifier: { range, parent } }) =>
          start <= range[0] &&
          range[1] <= end &&
          parent.type !== T.ThrowStatement &&
          !/^(?:console\.|cause:)/.test(sourceCode.getText(parent)),
      ),
    );
}

function asDefault({ sourceCode }: FixContext, branch: Branch, last: Branch): Change | undefined {
  if (branch.type === T.SwitchCase)
    return branch.test ? [replaced([branch.range[0], branch.test.range[1]], 'default')] : undefined;
  const { alternate, consequent, range } = branch;
  if (alternate)
    return [removed([range[0], alternate.range[0]]), inserted(last.range[1], ' else ', consequent.range)];
  const edit = withoutIf(sourceCode, branch, consequent);
  return edit && [edit];
}

/** Makes a handler's branch for an application-recoverable error the one for all errors that it does not list. */
export function defaultBranch(context: FixContext, handler: TSESTree.Node): Candidate<'makeDefault'>[] {
  const { sourceCode } = context;
  const { branches, lacksDefault } = listedErrorsOf(handler);
  const branch = branches.findLast(({ test }) => test && selectsRecoverable(sourceCode, test));
  if (handler.type !== T.CatchClause || !lacksDefault || !branch || needsNarrowing(context, handler, branch))
    return [];
  const edits = asDefault(context, branch, branches.at(-1) ?? branch);
  const attempt = handler.parent;
  const change =
    edits && isOnlyRethrowAfter(sourceCode, handler, edits) ? unwrappedTry(sourceCode, attempt) : edits;
  if (!change) return [];
  const error = handler.param?.type === T.Identifier ? handler.param.name : '';
  // After an abort the producer may still be usable, so a branch that only closes it must not run for every error.
  const isAborted = handler.body.body.slice(0, -1).some((one) => performs(context, one, 'abort'));
  const code = branch.type === T.IfStatement ? branch.consequent : branch;
  if (isAborted && performs(context, code, 'close') && !hasExternalEffects(context, code)) return [];
  // An error that an earlier statement has handled must not take the new default too.
  const isExclusive = handler.body.body
    .slice(0, -1)
    .every(
      (one) =>
        one.type !== T.IfStatement ||
        !namesIn(sourceCode, one.test).has(error) ||
        alwaysLeaves(one.consequent),
    );
  const hasOthers = hasOtherFailures(context, attempt.block);
  const applicability =
    hasOthers && recoversByItself(context, handler, attempt.block)
      ? RECOVERS
      : safeIf(isExclusive && !isAborted && !hasOthers);
  const throws = exitsOf(handler.body.body).some(({ type }) => type === T.ThrowStatement);
  return [{ change, applicability, raisesAt: throws ? attempt : undefined, messageId: 'makeDefault' }];
}

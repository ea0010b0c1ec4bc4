import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { alwaysLeaves, exitsOf, isJump } from '../../syntax/exits.js';
import { isHandler, isText } from '../../syntax/node-kinds.js';
import { lastNameOf } from '../../syntax/static-name.js';
import { usesOf } from '../../syntax/variables.js';
import { nodesIn } from '../../syntax/walk.js';
import type { FixContext, Source } from '../candidate.js';
import { replaced, type Change } from '../editing/change.js';
import { withoutItem } from '../editing/dead-branch.js';
import { layoutOf } from '../editing/layout.js';
import { stepOf } from '../editing/loops.js';
import { deleted } from '../editing/removal.js';
import { siblingsAfter, statementsBefore } from '../editing/statements.js';
import { isInert, isLog, NO_OPERATIONS } from '../preconditions/effects.js';
import { announcesRetry, clausesOf } from '../preconditions/prose.js';

/**
 * Removes a wait for the next attempt, or a log line about it. A line that is all that tells of the error is reworded.
 *
 * @param node - A statement of a draft that ran between two attempts.
 * @param old - The same in the linted text.
 */
export function withoutBackoff(
  context: FixContext,
  source: Source,
  node: TSESTree.Node,
  old: TSESTree.Node,
): Change | undefined {
  const { sourceCode, finding } = context;
  const givesUp = siblingsAfter(old).some(
    (one) => alwaysLeaves(one) && !isJump(one) && one.type !== T.ReturnStatement,
  );
  const parts = nodesIn(source, node);
  if (!isInert(context, old, NO_OPERATIONS)) return undefined;
  if (!isLog(context, old))
    return parts[1]?.type === T.AwaitExpression && !givesUp ? [deleted(source, node)] : undefined;

  const counters = nodesIn(sourceCode, old).flatMap((one) =>
    one.type === T.Identifier && usesOf(sourceCode, one).some(({ parent }) => parent && stepOf(parent))
      ? one.name
      : [],
  );
  const isAboutRetry = (text: string): boolean =>
    announcesRetry(text) || counters.some((name) => text.includes(`\${${name}`));
  const message = parts.find((one) => isText(one) && isAboutRetry(source.getText(one)));
  const isFiltered =
    !isHandler(old.parent?.parent) || exitsOf(statementsBefore(old, old.parent.range[0])).length > 0;
  const isThrown = siblingsAfter(node).some(({ type }) => type === T.ThrowStatement);
  if (!givesUp && isThrown && (message || isFiltered)) return [deleted(source, node)];
  if (!message) {
    const field = parts.find(
      (one) => one.type === T.Property && counters.includes(lastNameOf(one.value) ?? ''),
    );
    return field?.parent?.type === T.ObjectExpression
      ? withoutItem(field.parent.properties, field)?.change
      : undefined;
  }
  const raw = source.getText(message);
  const subject = finding.operation === 'abort' ? 'Abort failed' : 'Send failed';
  const text = clausesOf(raw.slice(1, -1))
    .map((clause, index) => (isAboutRetry(clause) ? (index === 0 ? subject : '') : clause))
    .join('');
  const quote = /['"\n$]/.test(text) ? raw.charAt(0) : layoutOf(sourceCode).quote;
  return [replaced(message.range, quote, text, quote)];
}

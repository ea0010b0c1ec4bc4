import { AST_NODE_TYPES as T } from '@typescript-eslint/utils';
import { enclosingCatch } from '../../syntax/enclosing.js';
import type { Candidate, FixContext } from '../candidate.js';
import { abortGuard } from '../editing/abort-guard.js';
import { inserted } from '../editing/change.js';
import { indentAt } from '../editing/layout.js';
import { isPlainHandler } from '../preconditions/handlers.js';

type MessageIds = 'guard';

/** Throws the error of an abort together with the error being handled. */
export function guardedAbort(context: FixContext): Candidate<MessageIds>[] {
  const { finding, sourceCode } = context;
  const { node } = finding;
  const handler = enclosingCatch(node);
  if (node.type !== T.CallExpression || node.parent.type !== T.AwaitExpression) return [];
  if (node.parent.parent.type !== T.ExpressionStatement || handler?.param?.type !== T.Identifier) return [];
  const text = abortGuard(
    context,
    handler,
    handler.param.name,
    indentAt(sourceCode, node.parent.parent.range[0]),
  );
  if (text === undefined) return [];
  return [
    {
      change: [inserted(node.range[1], text)],
      isSafe: isPlainHandler(context, handler) && !isTested(context),
      messageId: 'guard',
    },
  ];
}

/** Whether an outer handler tests the abort's error: the combined error would give another answer. */
const isTested = ({ finding, analysis }: FixContext): boolean =>
  [...analysis.errorTests.values()].some(
    ({ sources, canBeTrue }) => canBeTrue && sources.some(({ id }) => id === finding.error),
  );

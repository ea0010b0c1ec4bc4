import { AST_NODE_TYPES as T } from '../../support/syntax/estree.ts';
import { methodsOf } from '../../clients/index.ts';
import { memberName } from '../../support/syntax/static-name.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';
import { assigneeOf } from '../../support/syntax/usage.ts';
import { variableNamed, variableOf } from '../../support/syntax/variables.ts';
import type { Candidate, FixContext } from '../candidate.ts';
import { replaced } from '../editing/change.ts';

type MessageIds = 'sendInside';

/** Sends through the open transaction instead of the producer. */
export function insideTransaction({ finding, sourceCode, analysis }: FixContext): Candidate<MessageIds>[] {
  const { node, related: begin, detail, client } = finding;
  // `consumer`: the call commits offsets through the consumer, and is no send.
  if (detail === 'consumer' || node.type !== T.CallExpression) return [];
  // A wrapper may add a topic or encode the records.
  if (analysis.calleesAt(node).some(({ kind }) => kind !== 'client')) return [];
  const callee = unwrapped(node.callee);
  const handle = begin && assigneeOf(begin);
  if (callee.type !== T.MemberExpression || handle?.type !== T.Identifier) return [];
  const name = memberName(callee);
  const isMethod = methodsOf(client, 'send').some(
    (method) => method.on === 'transaction' && method.name === name,
  );
  // The transaction must have the same method, and its variable must be in scope at the send.
  if (!isMethod || variableOf(sourceCode, handle) !== variableNamed(sourceCode, handle.name, node)) return [];
  const change = [replaced(callee.object.range, handle.name)];
  return [{ change, messageId: 'sendInside', data: { name: handle.name } }];
}

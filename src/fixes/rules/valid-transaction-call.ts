import { AST_NODE_TYPES as T } from '../../support/syntax/estree.ts';
import { methodsOf, typeOf } from '../../clients/index.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';
import type { Candidate, FixContext } from '../candidate.ts';
import { replaced } from '../editing/change.ts';

/** Replaces another client's method name with this client's equivalent. */
export function ownMethod({ finding, analysis }: FixContext): Candidate<'rename'>[] {
  const { node, detail, client, operation } = finding;
  if (detail !== 'foreign-method' || node.type !== T.CallExpression) return [];
  const callee = unwrapped(node.callee);
  const foreignMethod = analysis.calleesAt(node).find((target) => target.kind === 'client');
  if (callee.type !== T.MemberExpression || callee.computed || !foreignMethod) return [];
  // The replacement must exist on the same kind of object, such as a producer or a transaction.
  const { kind } = typeOf(foreignMethod.client, foreignMethod.type);
  const names = new Set(
    methodsOf(client, operation)
      .filter(({ on }) => on === kind)
      .map(({ name }) => name),
  );
  const [name] = names;
  if (names.size !== 1 || name === undefined) return []; // no equivalent, or several
  return [
    {
      change: [replaced(callee.property.range, name)],
      messageId: 'rename',
      data: { name },
      removesCrash: true,
    },
  ];
}

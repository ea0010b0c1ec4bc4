/* The conditions on the path of an error, from which its repair starts. */
import type { TSESTree } from '@typescript-eslint/utils';
import type { ErrorOrigin } from '../../domain/errors.js';
import { maskOf } from '../../domain/variants.js';
import type { Coverage } from '../../engine/coverage.js';
import type { Location } from '../../ir/instructions.js';
import { enclosingCatch } from '../../../support/syntax/enclosing.js';
import type { Decision } from '../../result.js';

export function decisionsOf(
  { call, mask }: ErrorOrigin,
  { sides, successPathBranches }: Coverage,
  nodes: ReadonlyMap<Location, TSESTree.Node>,
): Decision[] {
  if (!call) return [];
  const { table } = call;
  const unknown = table.variants.reduce(
    (all, { row }, at) => (row === 'unknown' ? all | (1n << BigInt(at)) : all),
    0n,
  );
  const own = mask & unknown || mask;
  return [...sides].flatMap(([at, both]) => {
    const test = nodes.get(at);
    const [yes = 0n, no = 0n] = both.map((side) => side.get(table));
    if (!test || !((yes | no) & own)) return [];
    // An error-first callback also runs after a success.
    if (table.style === 'callback' && successPathBranches.has(at) && !enclosingCatch(test)) return [];
    const side = (no & own) === 0n;
    const others = side ? no : yes;
    return {
      test,
      side,
      isConstant: both[side ? 1 : 0].size === 0,
      divertsRecoverable:
        (others & ~own & maskOf(table, 'application-recoverable')) !== 0n && (own & ~others) !== 0n,
    };
  });
}

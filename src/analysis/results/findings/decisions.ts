/* Lists the tests on the path of an error, with the side that it takes. A fix starts from these. */
import type { TSESTree } from '@typescript-eslint/utils';
import type { ErrorOrigin } from '../../domain/errors.ts';
import { maskOf } from '../../domain/variants.ts';
import type { Coverage } from '../../engine/limits/coverage.ts';
import type { Location } from '../../ir/instructions.ts';
import { enclosingCatch } from '../../../support/syntax/enclosing.ts';
import type { Decision } from '../../result.ts';

export function decisionsOf(
  { call, mask }: ErrorOrigin,
  { sides, successPathBranches }: Coverage,
  nodes: ReadonlyMap<Location, TSESTree.Node>,
): Decision[] {
  if (!call) return [];
  const { table } = call;
  const unknown = table.variants.reduce(
    (all, { row }, index) => (row === 'unknown' ? all | (1n << BigInt(index)) : all),
    0n,
  );
  // The variants whose path is followed: the unknown error if it is among them, or else all.
  const followed = mask & unknown || mask;

  const decisions: Decision[] = [];
  for (const [at, bothSides] of sides) {
    const test = nodes.get(at);
    // Each side maps an operation's table to the variants that have taken that side.
    const [ifTrue = 0n, ifFalse = 0n] = bothSides.map((side) => side.get(table));
    if (!test || !((ifTrue | ifFalse) & followed)) continue;
    // In an error-first callback, skip a test that a success reaches too, such as `if (error)`.
    if (table.style === 'callback' && successPathBranches.has(at) && !enclosingCatch(test)) continue;

    // The test counts as true only if none of the followed variants takes its false side.
    const side = (ifFalse & followed) === 0n;
    const onOtherSide = side ? ifFalse : ifTrue;
    const recoverableOnOtherSide = onOtherSide & ~followed & maskOf(table, 'application-recoverable');
    decisions.push({
      test,
      side,
      isConstant: bothSides[side ? 1 : 0].size === 0, // the other side: 0 is the true one, and 1 the false
      divertsRecoverable: recoverableOnOtherSide !== 0n && (followed & ~onOtherSide) !== 0n,
    });
  }
  return decisions;
}

/*
 * Makes a recovery the default if a flag leads to it. Verification tells which of the two values does:
 *
 *   catch (error) { isBroken = isFenced(error); throw error; }
 *   finally { await (isBroken ? pool.destroy(producer) : pool.release(producer)); }
 */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isHandler } from '../../support/syntax/node-kinds.ts';
import { isWritten } from '../../support/syntax/usage.ts';
import { usesOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { FixContext, Unnamed } from '../candidate.ts';
import { isTested } from '../editing/dead-branch.ts';
import { enclosingStatement } from '../editing/statements.ts';
import { doesOnly } from '../effects.ts';
import { mayResend } from '../preconditions/after-abort.ts';
import { caughtNameOf, testsOnlyError } from '../preconditions/handlers.ts';
import { forced } from './forced-test.ts';
import { isLocal } from './forcible-tests.ts';
import { finished } from './repair.ts';

export function withRecoveryFlag(context: FixContext): Unnamed[] {
  const { sourceCode, finding } = context;
  const { node: handler } = finding;
  if (!isHandler(handler)) return [];
  const error = caughtNameOf(handler);
  // A flag that is also read elsewhere may mean more, such as "the work can be repeated".
  const onlyGuardsRecovery = (flag: TSESTree.Node): boolean => {
    const [read, ...others] = usesOf(sourceCode, flag).filter((use) => !isWritten(use));
    return (
      !!read && others.length === 0 && isTested(read) && !mayResend(context, enclosingStatement(read) ?? read)
    );
  };
  const test = nodesIn(sourceCode, handler)
    .filter((node) => node.type === T.AssignmentExpression)
    .filter(({ left }) => isLocal(sourceCode, left) && onlyGuardsRecovery(left))
    .find(({ right }) => testsOnlyError(context, right, error) && doesOnly(context, right, 'compute'))?.right;
  if (!test) return [];

  const common = { recovery: 'replaces', mayDrop: () => false } as const;
  const repairs = [true, false].map((value) => ({ ...common, change: [forced(test, value)] }));
  return finished(context, repairs);
}

import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { oncePer } from '../memo.js';
import { someNode, walk } from '../model/bindings.js';
import { isLoop, type LoopNode } from '../model/syntax.js';
import type { Operation } from '../taxonomy/index.js';
import type { Interpreter } from './interpreter.js';
import { contains } from './sites.js';
import type { State } from './state.js';

/*
 * Where the items of a loop, or their positions, say in which turn a transaction begins and in which one it is committed, the order of these
 * turns is out of view: `if (index % 100 === 0) begin`, `case 'COMMIT': commit`. No turn proves anything by what the last one has done.
 */

/** The state in which a loop comes round again, without what it knows of the begin and the end of such transactions. */
export function unframed(it: Interpreter, state: State, loop: TSESTree.Node): State {
  if (!isLoop(loop)) return state;
  let next = state;
  for (const [id, fact] of state.factsOf('transaction')) {
    if ((fact.begun && !contains(loop, fact.begun)) || !isFramed(loop, it)) continue;
    next =
      fact.state === 'ended'
        ? next.withoutFact('transaction', id)
        : next.withFact(id, { ...fact, held: true });
  }
  return next;
}

/** Whether one choice among a loop's turns leads to a begin, and another one to a commit. */
const isFramed = oncePer((loop: LoopNode, it: Interpreter): boolean => {
  const chosen: { readonly operation: Operation | undefined; readonly branch: TSESTree.Node }[] = [];
  walk(loop.body, it.sourceCode.visitorKeys, (node) => {
    const branch = node.type === T.CallExpression && chosenAround(it, loop, node);
    const called = branch && it.origins.valueOf(node.callee);
    if (called && called.kind === 'member' && 'operation' in called.member)
      chosen.push({ operation: called.member.operation, branch });
  });
  return chosen.some(
    (first) =>
      first.operation === 'begin' &&
      chosen.some(({ operation, branch }) => operation === 'commit' && !contains(first.branch, branch)),
  );
});

/** The innermost branch around a node that is taken for some of a loop's items or positions. */
function chosenAround(it: Interpreter, loop: LoopNode, node: TSESTree.Node): TSESTree.Node | undefined {
  const { bindings } = it.origins;
  const asksTurn = (test: TSESTree.Node): boolean =>
    someNode(bindings.spelledOut(test), it.sourceCode.visitorKeys, (at) => {
      const declared = bindings.variableOf(at)?.identifiers[0];
      return declared !== undefined && contains(loop, declared) && !contains(loop.body, declared);
    });
  for (let at = node; at !== loop.body && at.parent; at = at.parent) {
    const { parent } = at;
    if (parent.type === T.IfStatement && parent.test !== at && asksTurn(parent.test)) return at;
    if (parent.type === T.SwitchStatement && asksTurn(parent.discriminant)) return at;
  }
  return undefined;
}

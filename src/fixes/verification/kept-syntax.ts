/*
 * Checks that the code which a change keeps has the same syntax tree afterwards. The same text can mean
 * something else in a new place:
 *
 *   (e) => isAbortable(e) ? abort() : { problem: e }    returns an object
 *   (e) => { problem: e }                               returns nothing
 */
import { firstIndexWhere } from '../../support/first-index.ts';
import { oncePer } from '../../support/memoize.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isFunction } from '../../support/syntax/node-kinds.ts';
import { childrenOf, nodesIn } from '../../support/syntax/walk.ts';
import type { FixContext, Source } from '../candidate.ts';
import { ChangedText, isConsistent, type Change } from '../editing/change.ts';

/** Old code that is still in one piece, apart from white space. Each part says how far it has moved. */
type Stretch = { readonly range: TSESTree.Range; readonly shift: number }[];

function keptStretches(old: string, { segments, text }: ChangedText): Stretch[] {
  const stretches: Stretch[] = [];
  for (const { start, end, old: from } of segments) {
    if (text.slice(start, end).trim() === '') continue;
    const last = stretches.at(-1)?.at(-1)?.range[1];
    // New text, or old text that has moved or has lost code before it, ends the stretch.
    const isAdjacent =
      from !== undefined && last !== undefined && last <= from && old.slice(last, from).trim() === '';
    if (!isAdjacent) stretches.push([]);
    if (from === undefined) continue;
    stretches.at(-1)?.push({ range: [from, from + end - start], shift: start - from });
  }
  return stretches;
}

/** Whether some node that is kept whole is no longer a node of its type, with the same extent. */
export function changesKeptCode(before: Source, after: Source, changed: ChangedText): boolean {
  const { tokens } = after.ast;

  /** Whether the next token extends a node on purpose, as a `;`, a new `.catch(…)` or a new `else` does. */
  const isSuffixed = (end: number): boolean => {
    const index = firstIndexWhere(tokens, ({ range }) => range[0] >= end);
    const [last, next] = [tokens[index - 1], tokens[index]];
    const continues = next?.loc.start.line === last?.loc.end.line || /^(?:\.|else)$/.test(next?.value ?? '');
    return next?.value === ';' || (continues && changed.oldOffset(next?.range[0] ?? end) === undefined);
  };

  /** Whether new text extends a node at its start, as `async ` does. In `await a + b`, it splits the sum. */
  const isPrefixed = (node: TSESTree.Node, start: number): boolean => {
    const takesPrefix = isFunction(node) || !/Expression$|^Identifier$|Literal$/.test(node.type);
    const followsCode = /\S ?$/.test(after.text.slice(Math.max(0, start - 2), start));
    return takesPrefix && followsCode && changed.oldOffset(start - 1) === undefined;
  };

  const isChanged = (node: TSESTree.Node, stretch: Stretch): boolean => {
    const [from, to] = node.range;
    const overlaps = stretch.some(({ range }) => range[0] < to && from < range[1]);
    if (!overlaps || node.type === T.EmptyStatement) return false;

    const hasChangedChild = (): boolean =>
      childrenOf(node, before.visitorKeys).some((child) => isChanged(child, stretch));
    const first = stretch.find(({ range }) => range[0] <= from && from < range[1]);
    const last = stretch.find(({ range }) => range[0] < to && to <= range[1]);
    // A program and a `case` have no end of their own, so they take in the statements that follow.
    if (!first || !last || node.type === T.Program || node.type === T.SwitchCase) return hasChangedChild();

    const [start, end] = [from + first.shift, to + last.shift];
    const alike = (nodesByStart(after).get(start) ?? []).filter(({ type }) => type === node.type);
    if (alike.some(({ range }) => range[1] === end)) return false;

    const endsLater = alike.some(({ range }) => range[1] > end);
    const isExtended = (endsLater && isSuffixed(end)) || isPrefixed(node, start);
    return !isExtended || hasChangedChild();
  };

  return keptStretches(before.text, changed).some((stretch) => isChanged(before.ast, stretch));
}

const nodesByStart = oncePer((source: Source): ReadonlyMap<number, readonly TSESTree.Node[]> =>
  Map.groupBy(nodesIn(source, source.ast), ({ range }) => range[0]),
);

/**
 * Whether the kept code has the same syntax once the unused declarations are removed too, which verification
 * leaves out. Without semicolons, a line that starts with `[` or `(` could join the one before a removed
 * declaration. A line that starts with a word or `}` cannot, which saves the parse.
 */
export function cleanUpKeepsSyntax(context: FixContext, change: Change, cleanUp: Change): boolean {
  const { sourceCode, parse } = context;
  const whole = [...change, ...cleanUp];
  const mayJoin = cleanUp.some(({ range }) => !/^\s*(?:[\w$}]|$)/.test(sourceCode.text.slice(range[1])));
  // A file that the fixes cannot parse gets no autofix anyway.
  if (!mayJoin || !isConsistent(whole) || !parse(sourceCode.text)) return true;
  const changed = new ChangedText(sourceCode.text, whole);
  const after = parse(changed.text);
  return after !== undefined && !changesKeptCode(sourceCode, after, changed);
}

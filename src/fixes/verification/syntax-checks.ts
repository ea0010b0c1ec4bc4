/* Checks of a changed text that need no analysis. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { oncePer } from '../../support/memoize.ts';
import { alwaysLeaves } from '../../support/syntax/exits.ts';
import { walk } from '../../support/syntax/walk.ts';
import type { Source } from '../candidate.ts';
import type { ChangedText } from '../editing/change.ts';
import { isFirstOnLine, lineStart } from '../editing/layout.ts';
import { changesKeptCode } from './kept-syntax.ts';

/** Whether a statement is unreachable that is new or was reachable before. */
const addsUnreachableCode = (before: Source, after: Source, changed: ChangedText): boolean =>
  [...unreachableIn(after)]
    .map((offset) => changed.oldOffset(offset))
    .some((old) => old === undefined || !unreachableIn(before).has(old));

function statementsIn(node: TSESTree.Node): readonly TSESTree.Statement[] {
  if (node.type === T.BlockStatement) return node.body;
  return node.type === T.SwitchCase ? node.consequent : [];
}

/** The offsets of the statements that follow one which always leaves. */
const unreachableIn = oncePer((source: Source): ReadonlySet<number> => {
  const offsets = new Set<number>();
  walk(source.ast, source.visitorKeys, (node) => {
    const list = statementsIn(node);
    const exit = list.slice(0, -1).findIndex(alwaysLeaves);
    if (exit < 0) return;

    for (const { type, range } of list.slice(exit + 1)) {
      // A function declaration is hoisted.
      if (type !== T.FunctionDeclaration) offsets.add(range[0]);
    }
  });
  return offsets;
});

/** Whether a comment at the end of a line now follows only code from other lines. */
const movesComment = (before: Source, after: Source, changed: ChangedText): boolean =>
  after.getAllComments().some((comment) => {
    const old = changed.oldOffset(comment.range[0]);
    if (old === undefined || isFirstOnLine(after, comment.range[0])) return false;
    const [start, oldStart] = [lineStart(after, comment.range[0]), lineStart(before, old)];
    const isFromSameLine = (offset: number): boolean => {
      const origin = changed.oldOffset(offset);
      if (origin === undefined) return false;
      return oldStart <= origin && origin < old && after.text.charAt(offset).trim() !== '';
    };
    return !Array.from({ length: comment.range[0] - start }, (_, at) => start + at).some(isFromSameLine);
  });

/** Each of these refuses a change. */
export const SYNTAX_FAULTS = [addsUnreachableCode, changesKeptCode, movesComment];

/** Whether every identifier that the change keeps still refers to the same variable. */
export function keepsBindings(before: Source, after: Source, changed: ChangedText): boolean {
  const declarations = declarationsIn(before);
  for (const [identifier, declaration] of declarationsIn(after)) {
    const old = changed.oldOffset(identifier);
    if (old === undefined) continue;
    const expected = declaration === undefined ? undefined : changed.oldPosition(declaration);
    if (declarations.has(old) && declarations.get(old) !== expected) return false;
  }
  return true;
}

/** Maps the offset of each reference to the offset of its declaration. */
const declarationsIn = oncePer((source: Source): ReadonlyMap<number, number | undefined> => {
  const declarations = new Map<number, number | undefined>();
  for (const scope of source.scopeManager?.scopes ?? []) {
    for (const { identifier, resolved } of scope.references) {
      declarations.set(identifier.range[0], (resolved?.identifiers[0] ?? resolved?.defs[0]?.name)?.range[0]);
    }
  }
  return declarations;
});

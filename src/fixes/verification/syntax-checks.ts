/* Checks of a changed text that need no analysis. */
import { AST_NODE_TYPES as T } from '../../syntax/estree.js';
import { oncePer } from '../../cache/memoize.js';
import { topLevelOf } from '../../syntax/enclosing.js';
import { alwaysLeaves } from '../../syntax/exits.js';
import { walk } from '../../syntax/walk.js';
import type { Source } from '../candidate.js';
import type { ChangedText } from '../editing/change.js';
import { isCommonJsExport } from './relevant-text.js';

/** Whether a statement is unreachable that is new or was reachable before. */
export const addsUnreachableCode = (before: Source, after: Source, changed: ChangedText): boolean =>
  [...unreachableIn(after)].some((offset) => !unreachableIn(before).has(changed.oldOffset(offset) ?? -1));

/** The offsets of the statements that follow one which always leaves. */
const unreachableIn = oncePer((source: Source): ReadonlySet<number> => {
  const offsets = new Set<number>();
  walk(source.ast, source.visitorKeys, (node) => {
    const list =
      node.type === T.BlockStatement ? node.body : node.type === T.SwitchCase ? node.consequent : [];
    const exit = list.slice(0, -1).findIndex(alwaysLeaves);
    for (const { type, range } of exit < 0 ? [] : list.slice(exit + 1))
      if (type !== T.FunctionDeclaration) offsets.add(range[0]);
  });
  return offsets;
});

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
  for (const scope of source.scopeManager?.scopes ?? [])
    for (const { identifier, resolved } of scope.references)
      // `module.exports = { a, b }` is kept in a text that leaves `b` out.
      if (scope.block.type !== T.Program || !isCommonJsExport(source, topLevelOf(identifier)))
        declarations.set(
          identifier.range[0],
          (resolved?.identifiers[0] ?? resolved?.defs[0]?.name)?.range[0],
        );
  return declarations;
});

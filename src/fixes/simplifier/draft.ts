import type { TSESTree } from '../../support/syntax/estree.ts';
import type { FixContext, Source } from '../candidate.ts';
import {
  ChangedText,
  isConsistent,
  replaced,
  type Change,
  type Edit,
  type Piece,
} from '../editing/change.ts';

/** A part of the linted file that is edited in steps, and parsed again after each. */
export interface Draft {
  readonly source: Source;
  /** The offset in the linted text of each character; undefined for a new one. */
  readonly origins: readonly (number | undefined)[];
}

/**
 * The draft after a change. Undefined if it does not parse.
 *
 * @param origins - Absent if the source is the linted text itself.
 */
export function edited(
  { parse }: FixContext,
  { source, origins }: Pick<Draft, 'source'> & Partial<Draft>,
  change: Change,
): Draft | undefined {
  const changed = new ChangedText(source.text, change);
  const next = isConsistent(change) ? parse(changed.text) : undefined;
  const originOf = (at: number): number | undefined => {
    const previous = changed.oldOffset(at);
    return origins && previous !== undefined ? origins[previous] : previous;
  };
  return (
    next && { source: next, origins: Array.from({ length: changed.text.length }, (_, at) => originOf(at)) }
  );
}

/**
 * The node of the linted text that has the same first character as a node of a draft, and the same type.
 * Undefined if there is none, as for new code. The analysis knows only the nodes of the linted text.
 */
export function originalNodeOf(
  { sourceCode }: FixContext,
  { origins }: Draft,
  { range, type }: TSESTree.Node,
): TSESTree.Node | undefined {
  const start = origins[range[0]];
  if (start === undefined) return undefined;
  let node = sourceCode.getNodeByRangeIndex(start) ?? undefined;
  while (node?.range[0] === start && node.type !== type) node = node.parent;
  return node?.range[0] === start ? node : undefined;
}

/** Adds a character to the pieces of an edit. If it continues the last piece, that piece grows. */
function appendCharacter(pieces: Piece[], character: string, origin: number | undefined): void {
  const last = pieces.at(-1);
  if (origin === undefined) {
    if (typeof last === 'string') pieces.splice(-1, 1, last + character);
    else pieces.push(character);
  } else if (typeof last === 'object' && last[1] === origin) {
    last[1]++;
  } else {
    pieces.push([origin, origin + 1]);
  }
}

/**
 * The change that turns a range of the linted text into a range of a draft. Characters that are still in
 * their old order need no edit. The new and moved ones between them become the pieces of one.
 */
export function changeOf(
  { source, origins }: Draft,
  rangeInDraft: TSESTree.Range,
  rangeInLintedText: TSESTree.Range,
): Change {
  const [start, end] = rangeInDraft;
  const edits: Edit[] = [];
  let pieces: Piece[] = [];
  // The offset in the linted text after the last character that has stayed.
  let [next] = rangeInLintedText;
  for (let at = start; at <= end; at++) {
    // The end counts as a character that has stayed, so that it completes the last edit.
    const origin = at === end ? rangeInLintedText[1] : origins[at];
    if (origin === undefined || origin < next) {
      appendCharacter(pieces, source.text.charAt(at), origin);
      continue;
    }
    if (origin > next || pieces.length > 0) edits.push(replaced([next, origin], ...pieces));
    next = origin + 1;
    pieces = [];
  }
  return edits;
}

/**
 * The smallest node of the linted text that holds all the old code in a node of a draft. Undefined if all of
 * that is new.
 */
export function enclosingOriginalOf(
  { sourceCode }: FixContext,
  { origins }: Draft,
  { range }: TSESTree.Node,
): TSESTree.Node | undefined {
  const offsets = origins.slice(...range).filter((at) => at !== undefined);
  if (offsets.length === 0) return undefined;
  const [start, last] = [offsets.reduce((a, b) => Math.min(a, b)), offsets.reduce((a, b) => Math.max(a, b))];
  let node = sourceCode.getNodeByRangeIndex(start) ?? sourceCode.ast;
  while (node.parent && node.range[1] <= last) node = node.parent;
  return node;
}

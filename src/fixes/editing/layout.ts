import { oncePer } from '../../support/memoize.ts';
import { AST_NODE_TYPES as T, AST_TOKEN_TYPES, type TSESTree } from '../../support/syntax/estree.ts';
import { hasType } from '../../support/syntax/node-kinds.ts';
import { walk } from '../../support/syntax/walk.ts';
import type { Source } from '../candidate.ts';
import { inOrder, textOfPiece, type Change, type Piece } from './change.ts';

/** The formatting conventions of a file. */
export interface Layout {
  /** One level of indentation. */
  readonly indent: string;
  readonly newline: string;
  readonly quote: "'" | '"';
  /** The statement terminator. */
  readonly semicolon: ';' | '';
}

/** The conventions that most of a file follows. */
export const layoutOf = oncePer((source: Source): Layout => ({
  indent: indentOf(source),
  newline: source.text.includes('\r\n') ? '\r\n' : '\n',
  quote: quoteOf(source),
  semicolon: endsWithSemicolons(source) ? ';' : '',
}));

/** The most common increase in indentation from one line to the next. */
function indentOf(source: Source): string {
  const steps = new Map<string, number>();
  let last = '';
  for (const line of source.lines) {
    // The lines of a block comment are indented by one more space, which is no level.
    if (line.trim() === '' || /^\s*\*/.test(line)) continue;
    const [indent = ''] = /^[\t ]*/.exec(line) ?? [];
    if (indent.length > last.length && indent.startsWith(last)) {
      const step = indent.slice(last.length);
      steps.set(step, (steps.get(step) ?? 0) + 1);
    }
    last = indent;
  }
  return [...steps].sort((a, b) => b[1] - a[1])[0]?.[0] ?? '  ';
}

function quoteOf(source: Source): "'" | '"' {
  const strings = source.ast.tokens.filter((token) => token.type === AST_TOKEN_TYPES.String);
  return strings.filter(({ value }) => value.startsWith('"')).length * 2 > strings.length ? '"' : "'";
}

function endsWithSemicolons({ ast, visitorKeys, text }: Source): boolean {
  let balance = 0;
  walk(ast, visitorKeys, ({ type, range }) => {
    if (type === T.ExpressionStatement || type === T.ReturnStatement || type === T.ThrowStatement) {
      balance += text[range[1] - 1] === ';' ? 1 : -1;
    }
  });
  return balance >= 0;
}

/** The offset at which the line of an offset starts. */
export const lineStart = (source: Source, offset: number): number =>
  source.text.lastIndexOf('\n', offset - 1) + 1;

/** The indentation of the line of an offset. */
export function indentAt(source: Source, offset: number): string {
  return /^[\t ]*/.exec(source.text.slice(lineStart(source, offset)))?.[0] ?? '';
}

/** A line break, and the indentation of a node. */
export const lineBreakAt = (source: Source, { range }: TSESTree.Node): string =>
  layoutOf(source).newline + indentAt(source, range[0]);

/** Whether only white space precedes an offset on its line. */
export const isFirstOnLine = (source: Source, offset: number): boolean =>
  source.text.slice(lineStart(source, offset), offset).trim() === '';

/** Whether an offset is inside a template or a continued string, where leading white space is content. */
const isInString = (source: Source, offset: number): boolean =>
  hasType(source.getNodeByRangeIndex(offset - 1) ?? undefined, [T.TemplateElement, T.Literal]);

/** The text of a range, with some edits applied, re-indented to `to`. */
export function moved(source: Source, range: TSESTree.Range, to: string, edits: Change = []): Piece[] {
  const pieces: Piece[] = [];
  let [at] = range;
  for (const edit of inOrder(edits)) {
    pieces.push([at, edit.range[0]], ...edit.pieces);
    at = edit.range[1];
  }
  pieces.push([at, range[1]]);

  // Each line but the first trades the old indentation for the new one. Blank lines stay as they are.
  const from = indentAt(source, trimmed(source, range)[0]);
  const lines = pieces.flatMap((piece) => linesOf(source, piece));
  return lines.flatMap((line, index): Piece[] => {
    const text = textOfPiece(source.text, line);
    const isLineStart = textOfPiece(source.text, lines[index - 1] ?? '').endsWith('\n');
    if (!isLineStart || !text.startsWith(from) || /^\s*\n/.test(text)) return [line];
    if (typeof line === 'string') return [to + line.slice(from.length)];
    return isInString(source, line[0]) ? [line] : [to, [line[0] + from.length, line[1]]];
  });
}

/** Splits a piece after each line break. */
const linesOf = (source: Source, piece: Piece): Piece[] =>
  [...textOfPiece(source.text, piece).matchAll(/[^\n]*\n|[^\n]+/g)].map(({ 0: line, index }) =>
    typeof piece === 'string' ? line : [piece[0] + index, piece[0] + index + line.length],
  );

/** A range without the white space at its ends. */
export function trimmed(source: Source, [start, end]: TSESTree.Range): TSESTree.Range {
  const text = source.text.slice(start, end);
  return [start + text.length - text.trimStart().length, start + text.trimEnd().length];
}

/*
 * Nests the tokens of a text by their brackets, and splits them into statements. This is much faster than
 * parsing.
 */
import { tokensOf } from './tokens.ts';

/** A token. An opening bracket has what it encloses, without the closing one. */
export interface TokenTree {
  readonly text: string;
  readonly isWord: boolean;
  readonly startsLine: boolean;
  readonly children?: TokenTree[];
}

/** Undefined if the brackets are not balanced. Comments are left out. */
export function tokenTreesOf(source: string): TokenTree[] | undefined {
  const top: TokenTree[] = [];
  const open = [top];
  let nextLine = 0;
  for (const { kind, text, start } of tokensOf(source)) {
    if (kind === 'comment') {
      continue;
    }
    const startsLine = start >= nextLine;
    if (startsLine) {
      nextLine = source.indexOf('\n', start) + 1 || Infinity;
    }
    if (text === ')' || text === ']' || text === '}') {
      open.pop();
    } else if (text === '(' || text === '[' || text === '{') {
      const children: TokenTree[] = [];
      open.at(-1)?.push({ text, isWord: false, startsLine, children });
      open.push(children);
    } else {
      open.at(-1)?.push({ text, isWord: kind === 'word', startsLine });
    }
  }
  return open.length === 1 && open[0] === top ? top : undefined;
}

/** Splits a list at each `separator`. */
export function splitAt(trees: readonly TokenTree[], separator: string): TokenTree[][] {
  const parts: TokenTree[][] = [[]];
  for (const tree of trees) {
    if (tree.text === separator) {
      parts.push([]);
    } else {
      parts.at(-1)?.push(tree);
    }
  }
  return parts;
}

/**
 * The statements of a block, or the members of a class. One ends at a semicolon, or where a line starts with
 * a word and no operator precedes it.
 */
export function statementsIn(trees: readonly TokenTree[]): TokenTree[][] {
  const statements: TokenTree[][] = [[]];
  for (const tree of trees) {
    if (tree.text === ';') {
      statements.push([]);
      continue;
    }

    const previous = statements.at(-1)?.at(-1);
    const isComplete = previous !== undefined && /[\w$'"`{[(]$/.test(previous.text);
    // esbuild's `0 && (module.exports = { … })` starts with no word.
    const mayStartStatement = tree.startsLine && (tree.isWord || tree.text === '0');
    if (isComplete && mayStartStatement) statements.push([]);
    statements.at(-1)?.push(tree);
  }
  return statements;
}

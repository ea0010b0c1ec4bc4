import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { isFunction, type FunctionNode } from '../../syntax/node-kinds.js';
import { removed, type Edit, type Piece } from './change.js';
import { indentAt, isFirstOnLine, layoutOf, lineStart, reindented } from './layout.js';

type Source = Readonly<TSESLint.SourceCode>;

/** Consecutive statements. */
export type StatementList = readonly TSESTree.Statement[];

/** The list that contains a statement; undefined for the body of `if (x) statement`. */
export function listOf(statement: TSESTree.Node): StatementList | undefined {
  const { parent } = statement;
  switch (parent?.type) {
    case T.BlockStatement:
    case T.Program:
    case T.StaticBlock:
    case T.TSModuleBlock:
      return parent.body;
    case T.SwitchCase:
      return parent.consequent;
    default:
      return undefined;
  }
}

/** The innermost statement of a list that contains a node, within its function. */
export function enclosingStatement(node: TSESTree.Node): TSESTree.Statement | undefined {
  for (let at: TSESTree.Node | undefined = node; at && !isFunction(at); at = at.parent) {
    const list = listOf(at);
    if (list?.includes(at as TSESTree.Statement)) return at as TSESTree.Statement;
  }
  return undefined;
}

/** Whether a range contains a comment. */
export const hasComment = (source: Source, [start, end]: TSESTree.Range): boolean =>
  source.getAllComments().some(({ range }) => range[0] < end && range[1] > start);

/** Whether a range contains a comment outside of the ranges that are kept. */
export const hasCommentOutside = (
  source: Source,
  [start, end]: TSESTree.Range,
  kept: readonly TSESTree.Range[],
): boolean =>
  source
    .getAllComments()
    .some(
      ({ range }) =>
        range[0] < end && range[1] > start && !kept.some((k) => k[0] <= range[0] && range[1] <= k[1]),
    );

/** The end of the last token or comment before the token at an offset. */
export function endBefore(source: Source, offset: number): number {
  const options = { includeComments: true };
  const token = source.getTokenByRangeStart(offset, options);
  return (token && source.getTokenBefore(token, options))?.range[1] ?? offset;
}

/** The end of the comments that finish the line of an offset; the offset itself if code follows. */
export function endOfLineComments(source: Source, offset: number): number {
  let end = offset;
  for (const { range, loc } of source.getAllComments()) {
    if (range[0] < end) continue;
    if (source.text.slice(end, range[0]).trim() !== '' || source.text.slice(end, range[0]).includes('\n'))
      break;
    if (loc.start.line !== loc.end.line) break;
    end = range[1];
  }
  const rest = source.text.slice(end).split('\n', 1)[0] ?? '';
  return rest.trim() === '' ? end : offset;
}

/** The range of a statement with its leading comment lines and its trailing comments. */
export function rangeWithComments(source: Source, statement: TSESTree.Node): TSESTree.Range {
  let [start] = statement.range;
  if (isFirstOnLine(source, start)) {
    for (const comment of source.getCommentsBefore(statement).toReversed()) {
      if (!isFirstOnLine(source, comment.range[0])) break;
      [start] = comment.range;
    }
  }
  return [start, endOfLineComments(source, statement.range[1])];
}

/** Removes a range, and its lines if nothing else is on them. */
export function removedWithLine(source: Source, [start, end]: TSESTree.Range): Edit {
  const rest = source.text.slice(end).split('\n', 1)[0] ?? '';
  if (!isFirstOnLine(source, start) || rest.trim() !== '') {
    const gap = /^[\t ]*/.exec(source.text.slice(end))?.[0].length ?? 0;
    return removed([start, end + gap]);
  }
  return removed([lineStart(source, start), Math.min(end + rest.length + 1, source.text.length)]);
}

/** The semicolon that a statement needs so that the next token does not continue it. */
export function separatorBefore(
  source: Source,
  statement: TSESTree.Node,
  next: TSESTree.Token | null,
): string {
  const last = source.getLastToken(statement);
  if (!last || last.value === ';' || last.value === '}') return '';
  return next && /^[([`+\-/*.,]/.test(next.value) ? ';' : '';
}

/** Appends a statement to a block. */
export function appended(source: Source, block: TSESTree.BlockStatement, statement: string): Edit {
  const { newline, semicolon } = layoutOf(source);
  const close = block.range[1] - 1;
  const end = endBefore(source, close);
  const last = block.body.at(-1);
  const text = `${statement}${semicolon}`;
  const outer = indentAt(source, block.range[0]);
  if (last && block.loc.start.line === block.loc.end.line) {
    const separator = separatorAfter(source, last, semicolon);
    return { range: [end, close], pieces: [`${separator} ${text} `] };
  }
  const inner = innerIndent(source, block);
  return { range: [end, close], pieces: [`${newline}${inner}${text}${newline}${outer}`] };
}

/** The indentation of the statements of a block. */
export function innerIndent(source: Source, block: TSESTree.BlockStatement): string {
  const last = block.body.at(-1);
  return last && isFirstOnLine(source, last.range[0])
    ? indentAt(source, last.range[0])
    : indentAt(source, block.range[0]) + layoutOf(source).indent;
}

/** The semicolon that a statement needs before another one on the same line. */
const separatorAfter = (source: Source, statement: TSESTree.Node, semicolon: string): string => {
  const last = source.getLastToken(statement)?.value;
  return last === ';' || (last === '}' && semicolon === ';') ? '' : ';';
};

/** A range without the white space at its ends. */
export function trimmed(source: Source, [start, end]: TSESTree.Range): TSESTree.Range {
  const text = source.text.slice(start, end);
  return [start + text.length - text.trimStart().length, end - (text.length - text.trimEnd().length)];
}

/** The statements of a block, indented to replace the statement that contains the block. */
export function unblocked(source: Source, block: TSESTree.BlockStatement, statement: TSESTree.Node): Piece[] {
  const [start, end] = trimmed(source, [block.range[0] + 1, block.range[1] - 1]);
  const inner = isFirstOnLine(source, start) ? indentAt(source, start) : indentAt(source, statement.range[0]);
  return reindented(source, [start, end], inner, indentAt(source, statement.range[0]));
}

/** Whether some statements declare block-scoped names. */
export const declaresNames = (statements: StatementList): boolean =>
  statements.some(
    (statement) =>
      statement.type === T.FunctionDeclaration ||
      statement.type === T.ClassDeclaration ||
      (statement.type === T.VariableDeclaration && statement.kind !== 'var') ||
      statement.type.startsWith('TS'),
  );

/** The innermost function around a node that is not an inline callback. */
export function namedFunction(node: TSESTree.Node): FunctionNode | undefined {
  let found: FunctionNode | undefined;
  for (let at: TSESTree.Node | undefined = node; at; at = at.parent) {
    if (!isFunction(at)) continue;
    found = at;
    if (at.parent.type !== T.CallExpression && at.parent.type !== T.NewExpression) return at;
  }
  return found;
}

/** The statements after a node up to the end of its function, from the innermost block outwards. */
export function statementsAfter(node: TSESTree.Node): StatementList {
  const following: TSESTree.Statement[] = [];
  for (let at = node; at.parent && !isFunction(at); at = at.parent) {
    const list = listOf(at) ?? [];
    following.push(...list.slice(list.indexOf(at as TSESTree.Statement) + 1));
  }
  return following;
}

/** The expression of a function whose body consists of nothing else. */
export function onlyExpression({ body }: FunctionNode): TSESTree.Expression | undefined {
  if (body.type !== T.BlockStatement) return body;
  const [only] = body.body;
  if (body.body.length !== 1) return undefined;
  if (only?.type === T.ReturnStatement) return only.argument ?? undefined;
  return only?.type === T.ExpressionStatement ? only.expression : undefined;
}

import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { hasType, isFunction, type FunctionNode } from '../../support/syntax/node-kinds.ts';
import { wrapped } from '../../support/syntax/unwrapped.ts';
import type { Source } from '../candidate.ts';
import { inserted, isKept, removed, replaced, type Change, type Edit, type Piece } from './change.ts';
import { isWideDirective } from './directives.ts';
import { indentAt, isFirstOnLine, layoutOf, lineStart, moved } from './layout.ts';

/** Consecutive statements. */
export type StatementList = readonly TSESTree.Statement[];

/** The list that contains a statement; undefined for the body of `if (x) statement`. */
export function statementListOf(statement: TSESTree.Node): StatementList | undefined {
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
  if (isFunction(node) || !node.parent) return undefined;
  return statementListOf(node)?.find((statement) => statement === node) ?? enclosingStatement(node.parent);
}

/** The statement that only awaits or returns an expression. */
export function awaitingStatement(expression: TSESTree.Node): TSESTree.Statement | undefined {
  const { parent } = wrapped(expression);
  const statement = parent?.type === T.AwaitExpression ? parent.parent : parent;
  if (statement?.type === T.ReturnStatement) return statement;
  return statement?.type === T.ExpressionStatement && statement !== parent ? statement : undefined;
}

export const isThrowOf = (node: TSESTree.Node | undefined, name: string): boolean =>
  node?.type === T.ThrowStatement && node.argument.type === T.Identifier && node.argument.name === name;

/** Whether some statements only rethrow the parameter of a handler. */
export const isRethrow = (
  statements: readonly TSESTree.Node[],
  error: TSESTree.Node | null | undefined,
): boolean => statements.length === 1 && error?.type === T.Identifier && isThrowOf(statements[0], error.name);

/** Whether a change deletes a comment, or deletes the code that a comment stands above or beside. */
export const losesComment = (source: Source, change: Change): boolean =>
  source.getAllComments().some((comment) => {
    const subject = isFirstOnLine(source, comment.range[0])
      ? source.getTokenAfter(comment)
      : source.getTokenBefore(comment);
    // A comment after a closing brace marks the end of some code, and can do so without the brace.
    if (subject?.value === '}' && subject.range[1] <= comment.range[0]) return !isKept(comment, change);
    // Code that is replaced still has its comment. Only code that is removed outright leaves it behind.
    const isRemoved = subject && !isKept(subject, change) && !isKept(subject, change.filter(isRemoval));
    return !isKept(comment, change) || isRemoved;
  });

const isRemoval = ({ pieces }: Edit): boolean => pieces.length === 0;

/** A change, unless it loses a comment. */
export const keepingComments = (source: Source, change: Change | undefined): Change | undefined =>
  change && !losesComment(source, change) ? change : undefined;

/** The range of an operand with its parentheses. */
export function withParentheses(source: Source, node: TSESTree.Node): TSESTree.Range {
  const [before, after] = [source.getTokenBefore(node), source.getTokenAfter(node)];
  return before?.value === '(' && after?.value === ')' ? [before.range[0], after.range[1]] : node.range;
}

/** The end of the last token or comment before the token at an offset. */
export function endBefore(source: Source, offset: number): number {
  const options = { includeComments: true };
  const token = source.getTokenByRangeStart(offset, options);
  return (token && source.getTokenBefore(token, options))?.range[1] ?? offset;
}

/** The end of the comments that finish the line of an offset; the offset itself if code follows. */
export function endOfLineComments(source: Source, offset: number): number {
  // Any block comments, then at most one line comment. The look-ahead requires the line to end there.
  const comments = /(?:[\t ]*\/\*(?:(?!\*\/).)*\*\/)*(?:[\t ]*\/\/.*)?(?=[\t ]*$)/my;
  comments.lastIndex = offset;
  return offset + (comments.exec(source.text)?.[0].length ?? 0);
}

/** The range of a statement with its leading comment lines and its trailing comments. */
export function rangeWithComments(source: Source, statement: TSESTree.Node): TSESTree.Range {
  let [start] = statement.range;
  if (isFirstOnLine(source, start)) {
    for (const comment of source.getCommentsBefore(statement).toReversed()) {
      if (!isFirstOnLine(source, comment.range[0]) || isWideDirective(comment)) break;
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
  const [from, to] = [lineStart(source, start), Math.min(end + rest.length + 1, source.text.length)];
  // Also remove the blank line below if there is one above, or if it would become the first line of a block.
  const followsGap = /(?:^|[\n{]\r?\n)$/.test(source.text.slice(Math.max(0, from - 3), from));
  const blankLine = followsGap ? /^\r?\n/.exec(source.text.slice(to))?.[0] : undefined;
  return removed([from, to + (blankLine?.length ?? 0)]);
}

const CONTINUES_EXPRESSION = /^[([`+\-/*.,]/;

/** The semicolon that a statement needs so that the next token does not continue it. */
export function separatorBefore(
  source: Source,
  statement: TSESTree.Node,
  next: Pick<TSESTree.Token, 'value'> | null,
): string {
  const last = source.getLastToken(statement);
  // The `}` of an object literal or a function expression does not end its statement.
  const closed = last?.value === '}' ? source.getNodeByRangeIndex(last.range[0]) : undefined;
  const owner = closed?.type === T.ObjectExpression ? closed : (closed?.parent ?? closed);
  const isBlock = owner && !/^(?:Object|.*Function|Class)Expression$/.test(owner.type);
  if (!last || last.value === ';' || isBlock) return '';
  return next && CONTINUES_EXPRESSION.test(next.value) ? ';' : '';
}

/** The lines of an `if` around one statement. */
export function conditional(source: Source, test: string, statement: string): string[] {
  const { indent, semicolon } = layoutOf(source);
  return [`if (${test}) {`, indent + statement + semicolon, '}'];
}

/**
 * Inserts a statement before another one, and adds braces where that stands alone in a branch.
 *
 * @param statement - A simple statement without its semicolon, or finished lines.
 */
export function prepended(
  source: Source,
  next: TSESTree.Node,
  statement: string | readonly string[],
): Change {
  const { newline, indent, semicolon } = layoutOf(source);
  const [start, end] = next.range;
  const lines = typeof statement === 'string' ? [statement + semicolon] : statement;
  if (!statementListOf(next)) {
    const before = source.getTokenBefore(next)?.range ?? [start, start];
    const line = newline + indentAt(source, before[0]);
    const close = inserted(endOfLineComments(source, end), `${line}}`);
    // The comment above the statement stays with it, so the new lines go above that comment.
    if (source.getCommentsBefore(next).length > 0 && isFirstOnLine(source, start)) {
      const text = [...lines, ''].join(newline + indentAt(source, start));
      return [inserted(before[1], ' {'), inserted(rangeWithComments(source, next)[0], text), close];
    }
    return [replaced([before[1], start], [' {', ...lines, ''].join(line + indent)), close];
  }

  const [at] = rangeWithComments(source, next);
  if (isFirstOnLine(source, start)) {
    return [inserted(at, [...lines, ''].join(newline + indentAt(source, start)))];
  }
  // On a shared line, the new statement needs a semicolon whatever the file's style.
  const joined = lines.map((line) => line.trim()).join(' ');
  return [inserted(at, /[;}]$/.test(joined) ? `${joined} ` : `${joined}; `)];
}

/** A range of statements as a block, with some edits applied inside it. */
export function inBlock(source: Source, range: TSESTree.Range, edits?: Change): Piece[] {
  const { newline, indent } = layoutOf(source);
  const outer = indentAt(source, range[0]);
  return [
    `{${newline}${outer}${indent}`,
    ...moved(source, range, outer + indent, edits),
    `${newline}${outer}}`,
  ];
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
    return replaced([end, close + 1], `${separator} ${text} `, [close, close + 1]);
  }
  const inner = innerIndent(source, block);
  return replaced([end, close + 1], `${newline}${inner}${text}${newline}${outer}`, [close, close + 1]);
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

/** Whether a statement is a `using` declaration, whose value is disposed of where its block ends. */
export const isUsing = (statement: TSESTree.Node): boolean =>
  statement.type === T.VariableDeclaration && statement.kind.includes('using');

/** The statements after a node up to the end of its function, from the innermost block outwards. */
export function statementsAfter(node: TSESTree.Node): StatementList {
  if (!node.parent || isFunction(node)) return [];
  return [...siblingsAfter(node), ...statementsAfter(node.parent)];
}

export const siblingsAfter = (node: TSESTree.Node): StatementList =>
  statementListOf(node)?.filter(({ range }) => range[0] >= node.range[1]) ?? [];

export const siblingBefore = (node: TSESTree.Node): TSESTree.Statement | undefined =>
  statementListOf(node)?.findLast(({ range }) => range[1] <= node.range[0]);

/** The loop or function whose body ends with this statement, looking through blocks, `if` and `try`. */
export function ownerEndedBy(node: TSESTree.Node): TSESTree.Node | undefined {
  const { parent } = node;
  if (!parent || siblingsAfter(node).length > 0 || ('finalizer' in parent && parent.finalizer === node)) {
    return undefined;
  }
  const endsWithNode = hasType(parent, [T.BlockStatement, T.IfStatement, T.TryStatement, T.CatchClause]);
  return endsWithNode ? ownerEndedBy(parent) : parent;
}

/** The statements before a node in each of its enclosing blocks, starting at the offset `from`. */
export function statementsBefore(node: TSESTree.Node, from: number): StatementList {
  const siblings =
    statementListOf(node)?.filter(({ range }) => from <= range[0] && range[1] <= node.range[0]) ?? [];
  return node.parent ? [...statementsBefore(node.parent, from), ...siblings] : siblings;
}

/** The expression with which a function ends. */
export function lastExpression({ body }: FunctionNode): TSESTree.Expression | undefined {
  if (body.type !== T.BlockStatement) return body;
  const last = body.body.at(-1);
  if (last?.type === T.ReturnStatement) return last.argument ?? undefined;
  return last?.type === T.ExpressionStatement ? last.expression : undefined;
}

/** The expression of a function whose body consists of nothing else. */
export const onlyExpression = (fn: FunctionNode): TSESTree.Expression | undefined =>
  fn.body.type === T.BlockStatement && fn.body.body.length > 1 ? undefined : lastExpression(fn);

export const branchBodyOf = (branch: TSESTree.Statement): StatementList =>
  branch.type === T.BlockStatement ? branch.body : [branch];

/** Whether two pieces of code have the same tokens, apart from semicolons. */
export function isSameCode(source: Source, ...both: (readonly TSESTree.Node[])[]): boolean {
  const [a, b] = both.map((code) =>
    code.flatMap((node) => source.getTokens(node)).flatMap(({ value }) => (value === ';' ? [] : value)),
  );
  return a?.join(' ') === b?.join(' ');
}

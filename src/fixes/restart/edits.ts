/* Writes the abort and the begin of a restart, in the style of the file. */
import { JAVA_ABORT, JAVA_BEGIN } from '../../clients/java-methods.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isFunction, type FunctionNode } from '../../support/syntax/node-kinds.ts';
import { lastNameOf } from '../../support/syntax/static-name.ts';
import { wrapped } from '../../support/syntax/unwrapped.ts';
import type { Source } from '../candidate.ts';
import { inserted, isKept, replaced, type Change, type Piece } from '../editing/change.ts';
import { indentAt, isFirstOnLine, layoutOf, moved } from '../editing/layout.ts';
import { appended, innerIndent, prepended, statementListOf } from '../editing/statements.ts';
import type { Retry } from './retry.ts';

/** The edits of a restart. Undefined if it cannot stand directly before the resend, or loses a comment. */
export function restartEdits(source: Source, { begin, resend, handler, points }: Retry): Change | undefined {
  const { callee } = resend;
  // The producer is the text before `.send`. There is none to copy in `producer?.send`.
  const dot = source.getLastToken(callee, { skip: 1 });
  const end = dot?.value === '.' ? source.getTokenBefore(dot)?.range[1] : undefined;
  if (end === undefined) return undefined;

  const producer = source.text.slice(callee.range[0], end);
  const calls = [JAVA_ABORT, JAVA_BEGIN].map((method) => `await ${producer}.${method}()`);
  const changes = [
    // If the client's begin is asynchronous, the abort must not overtake it.
    begin.parent.type === T.AwaitExpression ? [] : [inserted(begin.range[0], 'await ')],
    isFunction(handler) ? madeAsync(handler) : [],
    ...points.map((point) => {
      if (point.type === T.BlockStatement) return atEnd(source, point, calls);
      return point === resend ? beforeResend(source, resend, calls) : before(source, point, calls);
    }),
  ];
  if (!changes.every((change) => change !== undefined)) return undefined;

  const change = changes.flat();
  return source.getAllComments().every((comment) => isKept(comment, change)) ? change : undefined;
}

/** Makes a callback `async`. Undefined if it declares a result that an `async` function cannot have. */
function madeAsync(callback: FunctionNode): Change | undefined {
  if (callback.async) return [];
  const type = callback.returnType?.typeAnnotation;
  const mayBeAsync = !type || (type.type === T.TSTypeReference && lastNameOf(type.typeName) === 'Promise');
  return mayBeAsync ? [inserted(callback.range[0], 'async ')] : undefined;
}

/** Adds the calls at the end of a block. */
function atEnd(source: Source, block: TSESTree.BlockStatement, calls: readonly string[]): Change {
  const { newline, semicolon } = layoutOf(source);
  const isOneLine = block.body.length > 0 && block.loc.start.line === block.loc.end.line;
  return [
    appended(source, block, calls.join(isOneLine ? '; ' : semicolon + newline + innerIndent(source, block))),
  ];
}

/** Adds the calls before a statement. On a shared line they need a `;`, whatever the file's style. */
function before(source: Source, statement: TSESTree.Node, calls: readonly string[]): Change {
  const sharesLine = statementListOf(statement) && !isFirstOnLine(source, statement.range[0]);
  const end = sharesLine ? ';' : layoutOf(source).semicolon;
  return prepended(
    source,
    statement,
    calls.map((call) => call + end),
  );
}

/** Adds the calls before the resend, which may be part of an expression. */
function beforeResend(source: Source, resend: TSESTree.Node, calls: readonly string[]): Change | undefined {
  const awaited = wrapped(resend).parent?.type === T.AwaitExpression ? wrapped(resend).parent : undefined;
  const value = wrapped(awaited ?? resend);
  const result = value.parent?.type === T.ConditionalExpression ? value.parent : value;
  const { parent } = result;
  // `(error) => producer.send(record)`
  if (parent?.type === T.ArrowFunctionExpression) return asBlock(source, parent, value, calls);

  // `return isTimeout ? producer.send(record) : other` becomes an `if` with two returns.
  if (result !== value) {
    if (parent?.type !== T.ReturnStatement || !statementListOf(parent)) return undefined;
    const lines = returning(source, result, value, calls, indentAt(source, parent.range[0]));
    return lines && [replaced(parent.range, ...lines)];
  }

  const statement = statementStartingWith(value);
  return statement && before(source, statement, calls);
}

/** The statement that discards, returns or stores a value, and evaluates nothing before it. */
function statementStartingWith({ parent }: TSESTree.Node): TSESTree.Node | undefined {
  switch (parent?.type) {
    case T.ExpressionStatement:
    case T.ReturnStatement:
      return parent;
    case T.AssignmentExpression:
      return parent.operator === '=' && parent.parent.type === T.ExpressionStatement
        ? parent.parent
        : undefined;
    case T.VariableDeclarator:
      return parent.parent.declarations[0] === parent && statementListOf(parent.parent)
        ? parent.parent
        : undefined;
    default:
      return undefined;
  }
}

/** Gives an arrow function a block, so that it can hold statements. */
function asBlock(
  source: Source,
  callback: TSESTree.ArrowFunctionExpression,
  resend: TSESTree.Node,
  calls: readonly string[],
): Change | undefined {
  const { newline, indent } = layoutOf(source);
  const outer = indentAt(source, callback.range[0]);
  const arrow = source.getTokenBefore(callback.body, ({ value }) => value === '=>');
  const lines = returning(source, callback.body, resend, calls, outer + indent);
  if (!arrow || !lines) return undefined;
  const range: TSESTree.Range = [arrow.range[1], callback.range[1]];
  return [replaced(range, ` {${newline}${outer}${indent}`, ...lines, `${newline}${outer}}`)];
}

/** Statements that return a result such as `isTimeout ? resend : other`, and restart before the resend. */
function returning(
  source: Source,
  result: TSESTree.Node,
  resend: TSESTree.Node,
  calls: readonly string[],
  margin: string,
): Piece[] | undefined {
  const { newline, indent, semicolon } = layoutOf(source);
  const returned = (value: TSESTree.Node, at: string): Piece[] => [
    ...(value === resend ? calls.map((call) => call + semicolon + newline + at) : []),
    'return ',
    ...moved(source, value.range, at),
    semicolon,
  ];
  if (result.type !== T.ConditionalExpression) return returned(result, margin);
  if (result.test === resend) return undefined; // the restart cannot stand inside `if (…)`
  return [
    'if (',
    ...moved(source, result.test.range, margin),
    `) {${newline}${margin}${indent}`,
    ...returned(result.consequent, margin + indent),
    `${newline}${margin}}${newline}${margin}`,
    ...returned(result.alternate, margin),
  ];
}

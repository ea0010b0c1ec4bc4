import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { enclosingFunction } from '../../../src/support/syntax/enclosing.ts';
import { isFunction, isLoop, type FunctionNode } from '../../../src/support/syntax/node-kinds.ts';
import type { Refactoring, Rewriter } from './rewriter.ts';

type Node = TSESTree.Node;

const JUMPS = [T.ReturnStatement, T.BreakStatement, T.ContinueStatement, T.YieldExpression];
const EFFECTS = [T.CallExpression, T.AwaitExpression, T.UpdateExpression, T.AssignmentExpression];
const MIRRORED: Readonly<Record<string, string>> = {
  '===': '===',
  '!==': '!==',
  '<': '>',
  '>': '<',
  '<=': '>=',
  '>=': '<=',
};

/** Whether another statement can be put before one. */
const isInBlock = ({ parent }: Node): boolean =>
  parent?.type === T.BlockStatement || parent?.type === T.Program;

/** The expression that a statement evaluates first. */
function expressionOf(node: Node): Node | undefined {
  if (!isInBlock(node)) return undefined;
  if (node.type === T.ExpressionStatement) return node.expression;
  if (node.type === T.ReturnStatement) return node.argument ?? undefined;
  return node.type === T.VariableDeclaration ? (node.declarations[0].init ?? undefined) : undefined;
}

/** The call that a statement makes, awaited or not. */
function callOf(node: Node): TSESTree.CallExpression | undefined {
  const expression = expressionOf(node);
  const call = expression?.type === T.AwaitExpression ? expression.argument : expression;
  return call?.type === T.CallExpression && call.callee.type !== T.Super ? call : undefined;
}

/** A statement with a part of it put into a constant before it. */
function extracted(file: Rewriter, statement: Node, part: Node): string {
  const name = file.fresh('part');
  return `const ${name} = (${file.print(part)});\n${file.within(statement, part, name)}`;
}

/** Whether some code declares a variable for the whole function around it. */
const hoists = (file: Rewriter, node: Node): boolean =>
  file.source.getTokens(node).some(({ value }) => value === 'var');

/** The call of a new function at the top of the file that does what a block or an expression does. */
function outlined(file: Rewriter, node: Node): string | undefined {
  if (
    file.hasOwn(node, ...JUMPS) ||
    file.has(node, T.ThisExpression, T.Super, T.PrivateIdentifier, T.MetaProperty)
  ) {
    return;
  }
  if (hoists(file, node)) return;
  const borrowed = file.borrowedBy(node);
  const isShared = borrowed.some(({ resolved, from }) =>
    resolved?.references.some(
      (use) => use.isWrite() && !use.init && use.from.variableScope !== from.variableScope,
    ),
  );
  if (isShared || borrowed.some((use) => use.isWrite() || !use.isValueReference)) return;
  const parameters = [...new Set(borrowed.map(({ identifier }) => identifier.name))].join(', ');
  const waits = file.hasOwn(node, T.AwaitExpression);
  const name = file.fresh('step');
  const body = node.type === T.BlockStatement ? file.within(node) : `{ return (${file.within(node)}); }`;
  file.declare(`${waits ? 'async ' : ''}function ${name}(${parameters}) ${body}`);
  return `${waits ? 'await ' : ''}${name}(${parameters})`;
}

const signatureOf = (file: Rewriter, { typeParameters, params, returnType }: FunctionNode): string =>
  `${typeParameters ? file.print(typeParameters) : ''}(${file.all(params, ', ')})${returnType ? file.print(returnType) : ''}`;

const arrowOf = (file: Rewriter, fn: FunctionNode): string =>
  `${fn.async ? 'async ' : ''}${signatureOf(file, fn)} => ${file.print(fn.body)}`;

/** A catch clause whose error gets its name by an expression of what was caught. */
const renamedError =
  (of: (caught: string) => string): Refactoring =>
  (node, file) => {
    if (node.type !== T.CatchClause || node.param?.type !== T.Identifier) return;
    const caught = file.fresh('caught');
    return `catch (${caught}) {\nlet ${node.param.name} = ${of(caught)};\n${file.all(node.body.body)}\n}`;
  };

const leaves = (node: Node | undefined): boolean =>
  node?.type === T.BlockStatement
    ? leaves(node.body.at(-1))
    : node !== undefined && (node.type === T.ThrowStatement || JUMPS.includes(node.type));

/** Changes of a program's text that change nothing of what it does with transactions. */
export const REFACTORINGS = {
  'invert-if': (node, file) => {
    if (node.type !== T.IfStatement || !node.alternate) return;
    return `if (!(${file.print(node.test)})) { ${file.print(node.alternate)} } else { ${file.print(node.consequent)} }`;
  },
  'guard-to-nesting': (node, file) => {
    if (node.type !== T.BlockStatement || node.body.some(isFunction)) return;
    const at = node.body.findIndex((s) => s.type === T.IfStatement && !s.alternate && leaves(s.consequent));
    const guard = node.body[at];
    const [before, rest] = [node.body.slice(0, at), node.body.slice(at + 1)];
    if (guard?.type !== T.IfStatement || rest.length === 0) return;
    return `{\n${file.all(before)}\nif (!(${file.print(guard.test)})) {\n${file.all(rest)}\n} else ${file.print(guard.consequent)}\n}`;
  },
  'split-condition': (node, file) => {
    if (node.type !== T.IfStatement || node.alternate || node.test.type !== T.LogicalExpression) return;
    const { left, right, operator } = node.test;
    if (operator !== '&&') return;
    return `if (${file.print(left)}) { if (${file.print(right)}) ${file.print(node.consequent)} }`;
  },
  'mirror-comparison': (node, file) => {
    if (node.type !== T.BinaryExpression || file.has(node.right, ...EFFECTS)) return;
    const mirrored = MIRRORED[node.operator];
    return mirrored && `(${file.print(node.right)}) ${mirrored} (${file.print(node.left)})`;
  },
  'comparison-to-includes': (node, file) => {
    if (node.type !== T.BinaryExpression || node.operator !== '===') return;
    if (node.right.type !== T.Literal || typeof node.right.value !== 'string') return;
    return `[${file.print(node.right)}].includes(${file.print(node.left)})`;
  },
  'if-to-switch': (node, file) => {
    if (node.type !== T.IfStatement || node.test.type !== T.BinaryExpression) return;
    const { left, right, operator } = node.test;
    if (operator !== '===' || file.hasOwn(node, T.BreakStatement)) return;
    if (right.type !== T.MemberExpression && !(right.type === T.Literal && typeof right.value === 'string')) {
      return;
    }
    const otherwise = node.alternate ? `default: ${file.print(node.alternate)}` : '';
    return `switch (${file.print(left)}) {\ncase ${file.print(right)}: ${file.print(node.consequent)}\nbreak;\n${otherwise}\n}`;
  },
  'name-condition': (node, file) =>
    node.type === T.IfStatement && isInBlock(node) ? extracted(file, node, node.test) : undefined,
  'name-promise': (node, file) => {
    const expression = expressionOf(node);
    return expression?.type === T.AwaitExpression ? extracted(file, node, expression.argument) : undefined;
  },
  'name-argument': (node, file) => {
    const call = callOf(node);
    const first = call?.arguments[0];
    if (!first || first.type === T.SpreadElement || first.type === T.Literal || isFunction(first)) return;
    return file.has(call.callee, ...EFFECTS) ? undefined : extracted(file, node, first);
  },
  'name-callback': (node, file) => {
    const callback = callOf(node)?.arguments.find(isFunction);
    return callback && extracted(file, node, callback);
  },
  'name-receiver': (node, file) => {
    const callee = callOf(node)?.callee;
    if (callee?.type !== T.MemberExpression) return;
    const { object } = callee;
    const isCompound = object.type === T.MemberExpression || object.type === T.CallExpression;
    return isCompound ? extracted(file, node, object) : undefined;
  },
  'name-result': (node, file) =>
    (node.type === T.ReturnStatement || node.type === T.ThrowStatement) && node.argument && isInBlock(node)
      ? extracted(file, node, node.argument)
      : undefined,
  'name-constant': (node, file) => {
    if (node.type !== T.Literal || node.value === null || 'regex' in node) return;
    const { parent } = node;
    const isValue = parent.type === T.Property && parent.value === node;
    if (!isValue && parent.type !== T.BinaryExpression && parent.type !== T.SwitchCase) return;
    if (!isValue && (node.value === 0 || node.value === 1)) return;
    const name = file.fresh('CONSTANT');
    file.declare(`const ${name} = ${node.raw};`);
    return name;
  },
  'assign-later': (node, file) => {
    if (node.type !== T.VariableDeclaration || node.kind !== 'const' || !isInBlock(node)) return;
    const [first, second] = node.declarations;
    const { id, init } = first ?? {};
    if (id?.type !== T.Identifier || !init || isFunction(init) || second || !enclosingFunction(node)) return;
    return `let ${file.print(id)};\n${id.name} = ${file.print(init)};`;
  },
  'alias-error': renamedError((caught) => caught),
  'normalise-error': renamedError((e) => `${e} instanceof Error ? ${e} : new Error(String(${e}))`),
  'extract-handler': (node, file) => {
    const call = node.type === T.BlockStatement && node.parent.type === T.CatchClause && outlined(file, node);
    return call ? `{ ${call}; }` : undefined;
  },
  'extract-attempt': (node, file) => {
    const call =
      node.type === T.BlockStatement && node.parent.type === T.TryStatement && outlined(file, node);
    return call ? `{ ${call}; }` : undefined;
  },
  'extract-turn': (node, file) => {
    const call = node.type === T.BlockStatement && isLoop(node.parent) && outlined(file, node);
    return call ? `{ ${call}; }` : undefined;
  },
  'extract-predicate': (node, file) =>
    node.parent?.type === T.IfStatement && node.parent.test === node && node.type !== T.Identifier
      ? outlined(file, node)
      : undefined,
  'function-to-arrow': (node, file) => {
    if (node.type !== T.FunctionDeclaration || !node.id || node.generator) return;
    if (node.parent.type === T.ExportDefaultDeclaration || file.has(node, T.ThisExpression)) return;
    const [variable] = file.source.getDeclaredVariables(node);
    if (variable?.defs.length !== 1) return;
    if (variable.references.some(({ identifier }) => identifier.range[0] < node.range[0])) return;
    return `const ${node.id.name} = ${arrowOf(file, node)};`;
  },
  'arrow-to-function': (node, file) => {
    if (node.type !== T.ArrowFunctionExpression || file.has(node, T.ThisExpression, T.Super)) return;
    const body = node.expression ? `{ return (${file.print(node.body)}); }` : file.print(node.body);
    return `(${node.async ? 'async ' : ''}function ${signatureOf(file, node)} ${body})`;
  },
  'method-to-field': (node, file) => {
    if (node.type !== T.MethodDefinition || node.kind !== 'method' || node.computed) return;
    const { value, decorators, accessibility = '', key, parent } = node;
    if (!isFunction(value) || value.generator || decorators.length > 0 || file.has(value, T.Decorator)) {
      return;
    }
    if (parent.parent.superClass || file.has(file.source.ast, T.Super)) return;
    return `${accessibility} ${node.static ? 'static' : ''} ${file.print(key)} = ${arrowOf(file, value)};`;
  },
  'for-to-while': (node, file) => {
    if (node.type !== T.ForStatement || file.hasOwn(node, T.ContinueStatement)) return;
    const [init, test, update] = [node.init, node.test, node.update].map((part) => part && file.print(part));
    return `{ ${init ?? ''};\nwhile (${test ?? 'true'}) {\n${file.print(node.body)}\n${update ?? ''};\n} }`;
  },
  'while-to-break': (node, file) =>
    node.type === T.WhileStatement
      ? `for (;;) {\nif (!(${file.print(node.test)})) break;\n${file.print(node.body)}\n}`
      : undefined,
  'for-of-to-index': (node, file) => {
    if (node.type !== T.ForOfStatement || node.await || !isInBlock(node)) return;
    // A generator would be run to its end first.
    if (file.has(file.source.ast, T.YieldExpression)) return;
    const [items, at] = [file.fresh('items'), file.fresh('at')];
    return `const ${items} = Array.from(${file.print(node.right)});
for (let ${at} = 0; ${at} < ${items}.length; ${at}++) {
${file.print(node.left)} = ${items}[${at}];\n${file.print(node.body)}\n}`;
  },
  'spell-out-increment': (node, file) => {
    if (node.parent?.type !== T.ExpressionStatement && node.parent?.type !== T.ForStatement) return;
    const spelled = (target: Node, operator: string, step: string): string =>
      `${file.print(target)} = ${file.print(target)} ${operator.charAt(0)} (${step})`;
    if (node.type === T.UpdateExpression) return spelled(node.argument, node.operator, '1');
    const isStep = node.type === T.AssignmentExpression && /^[+-]=$/.test(node.operator);
    return isStep ? spelled(node.left, node.operator, file.print(node.right)) : undefined;
  },
  'split-finally': (node, file) =>
    node.type === T.TryStatement && node.handler && node.finalizer
      ? `try { try ${file.print(node.block)} ${file.print(node.handler)} } finally ${file.print(node.finalizer)}`
      : undefined,
  'try-to-chain': (node, file) => {
    if (node.type !== T.TryStatement || !node.handler || node.finalizer || hoists(file, node)) return;
    if (file.hasOwn(node, ...JUMPS) || !file.hasOwn(node.block, T.AwaitExpression)) return;
    const { param, body } = node.handler;
    return `await (async () => ${file.print(node.block)})().catch(async (${param ? file.print(param) : ''}) => ${file.print(body)});`;
  },
  'log-and-rethrow': (node, file) =>
    node.type === T.BlockStatement && isFunction(node.parent) && node.parent.async
      ? `{ try ${file.within(node)} catch (passing) { console.error(passing); throw passing; } }`
      : undefined,
  'log-each-step': (node, file) =>
    node.parent?.type === T.BlockStatement && file.source.getCommentsBefore(node).length === 0
      ? `console.debug('step');\n${file.within(node)}`
      : undefined,
  'assert-non-null': (node, file) => {
    if (!file.isTypeScript) return;
    const { parent } = node;
    const isAwaited = parent?.type === T.AwaitExpression;
    const isOwner = parent?.type === T.MemberExpression && parent.object === node;
    const isPlain =
      node.type === T.Identifier || node.type === T.MemberExpression || node.type === T.CallExpression;
    return (isAwaited || isOwner) && isPlain && enclosingFunction(node) ? `${file.within(node)}!` : undefined;
  },
} satisfies Record<string, Refactoring>;

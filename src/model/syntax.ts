import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { oncePer } from '../memo.js';
import { isClass, isFunction, isLoop, type ClassNode, type FunctionNode } from '../syntax/node-kinds.js';
import { unwrapped } from '../syntax/unwrapped.js';

export { enclosingClass, enclosingFunction, enclosingTry } from '../syntax/enclosing.js';
export * from '../syntax/node-kinds.js';
export { parametersOf } from '../syntax/parameters.js';
export { unwrapped, wrapped } from '../syntax/unwrapped.js';
export { isAwaited, isCalled } from '../syntax/usage.js';
export { childrenOf } from '../syntax/walk.js';

export type CallNode = TSESTree.CallExpression | TSESTree.NewExpression;
/** What `this` is an instance of: a class, a function with methods on its prototype, or an object literal, which is its only one. */
export type ConstructorNode = ClassNode | FunctionNode | TSESTree.ObjectExpression;
/** Whether two expressions spell the same variable, or the same member of one or of `this`. */
export function isSamePlace(one: TSESTree.Node, other: TSESTree.Node): boolean {
  const [a, b] = [unwrapped(one), unwrapped(other)];
  if (a.type === T.Identifier) return b.type === T.Identifier && a.name === b.name;
  if (a.type === T.ThisExpression) return b.type === T.ThisExpression;
  if (a.type !== T.MemberExpression || b.type !== T.MemberExpression) return false;
  return memberName(a) !== undefined && memberName(a) === memberName(b) && isSamePlace(a.object, b.object);
}

/** The name of a property key or member that does not depend on a run-time value; `#x` for private names. */
export function staticName(key: TSESTree.Node, computed: boolean): string | undefined {
  if (key.type === T.PrivateIdentifier) return `#${key.name}`;
  if (!computed && key.type === T.Identifier) return key.name;
  if (key.type === T.Literal && (typeof key.value === 'string' || typeof key.value === 'number')) {
    return String(key.value);
  }
  if (key.type === T.TemplateLiteral && key.expressions.length === 0)
    return key.quasis[0]?.value.cooked ?? undefined;
  // A symbol of the file's own is as good as a private name.
  if (key.type === T.Identifier) return symbolsAround(key).has(key.name) ? `#${key.name}` : undefined;
  // A symbol of the language's own, as the specification writes it.
  if (computed && key.type === T.MemberExpression && key.object.type === T.Identifier && !key.computed)
    return key.object.name === 'Symbol' && key.property.type === T.Identifier
      ? `@@${key.property.name}`
      : undefined;
  return undefined;
}

function symbolsAround(node: TSESTree.Node): ReadonlySet<string> {
  let root = node;
  while (root.parent) root = root.parent;
  return symbolsOf(root);
}

/** The constants of a file's top level that are symbols: `const kProducer = Symbol('producer')`. */
const symbolsOf = oncePer((root: TSESTree.Node): ReadonlySet<string> => {
  const names = new Set<string>();
  for (const statement of root.type === T.Program ? root.body : []) {
    const declaration = statement.type === T.ExportNamedDeclaration ? statement.declaration : statement;
    if (declaration?.type !== T.VariableDeclaration || declaration.kind !== 'const') continue;
    for (const { id, init } of declaration.declarations)
      if (id.type === T.Identifier && init?.type === T.CallExpression && isSymbolMaker(init.callee))
        names.add(id.name);
  }
  const tokens = root.type === T.Program ? (root.tokens ?? []) : [];
  return new Set([...names].filter((name) => isOnlyKey(name, tokens)));
});

/** Whether a name is nothing but a key beside its declaration, so that no other variable has it. */
function isOnlyKey(name: string, tokens: readonly TSESTree.Token[]): boolean {
  const text = (at: number): string => tokens[at]?.value ?? '';
  const isKey = (at: number): boolean =>
    text(at - 1) === '[' && text(at + 1) === ']' && !/^(const|let|var|\()$/.test(text(at - 2));
  return tokens.filter(({ value }, at) => value === name && text(at - 1) !== '.' && !isKey(at)).length === 1;
}

const isSymbolMaker = (callee: TSESTree.Node): boolean =>
  callee.type === T.MemberExpression
    ? isSymbolMaker(callee.object)
    : callee.type === T.Identifier && callee.name === 'Symbol';

/** Whether a function has code: a parser that puts up with `function f();` gives one without. */
export const hasBody = (fn: FunctionNode): boolean => (fn as { body?: unknown }).body instanceof Object;

/** The name a member expression reads, if it is known from the text. */
export const memberName = (node: TSESTree.MemberExpression): string | undefined =>
  staticName(node.property, node.computed);

/**
 * `if (done) return;` of a function that sets `done` afterwards, so that the rest of it runs once: the flag is a variable or a
 * field, and the rest gives it the truth value that the test asks for.
 */
export function isOnceGuard({ test, consequent, alternate, parent }: TSESTree.IfStatement): boolean {
  if (alternate || parent.type !== T.BlockStatement || isLoop(parent.parent)) return false;
  const only =
    consequent.type === T.BlockStatement && consequent.body.length === 1 ? consequent.body[0] : consequent;
  if (only?.type !== T.ReturnStatement || only.argument) return false;
  let flag = unwrapped(test);
  const when = !(flag.type === T.UnaryExpression && flag.operator === '!');
  if (flag.type === T.UnaryExpression) flag = unwrapped(flag.argument);
  const name = flagName(flag);
  return (
    name !== undefined &&
    parent.body.some(
      (statement) =>
        statement.range[0] > consequent.range[0] &&
        statement.type === T.ExpressionStatement &&
        statement.expression.type === T.AssignmentExpression &&
        statement.expression.operator === '=' &&
        flagName(statement.expression.left) === name &&
        statement.expression.right.type === T.Literal &&
        statement.expression.right.value === when,
    )
  );
}

function flagName(node: TSESTree.Node): string | undefined {
  if (node.type === T.Identifier) return node.name;
  if (node.type !== T.MemberExpression || node.object.type !== T.ThisExpression) return undefined;
  const name = memberName(node);
  return name === undefined ? undefined : `this.${name}`;
}

/** The function that fills a new instance: the constructor that is written in a class, or the function that is called with `new`. */
export function constructorOf(node: ConstructorNode): FunctionNode | undefined {
  if (!isClass(node)) return isFunction(node) ? node : undefined;
  const method = node.body.body.find((m) => m.type === T.MethodDefinition && m.kind === 'constructor');
  return method?.type === T.MethodDefinition && isFunction(method.value) ? method.value : undefined;
}

/** Whether a node asks for equality or order. */
export const isComparison = (
  node: TSESTree.Node,
): node is TSESTree.BinaryExpression & { operator: '<' | '>' | '<=' | '>=' | '==' | '===' | '!=' | '!==' } =>
  node.type === T.BinaryExpression && /^([<>]=?|[!=]==?)$/.test(node.operator);

/** The names a callee is spelled with: `this.logger.error` is `['this', 'logger', 'error']`. */
export function spelledPath(node: TSESTree.Node): string[] {
  const at = unwrapped(node);
  switch (at.type) {
    case T.Identifier:
      return [at.name];
    case T.ThisExpression:
      return ['this'];
    case T.MemberExpression:
      return [...spelledPath(at.object), memberName(at) ?? '?'];
    case T.CallExpression:
      return [...spelledPath(at.callee)];
    default:
      return ['?'];
  }
}

/** The properties of a name that an object literal ends up with: none where a spread behind them may bring others. */
export function propertiesNamed(
  { properties }: TSESTree.ObjectExpression,
  name: string,
): TSESTree.Property[] {
  return properties
    .slice(properties.findLastIndex(({ type }) => type === T.SpreadElement) + 1)
    .filter(
      (one): one is TSESTree.Property =>
        one.type === T.Property && staticName(one.key, one.computed) === name,
    );
}

/** The name of an identifier, or of the member that is read; undefined for a key that is not known, and for any other node. */
export const lastNameOf = (node: TSESTree.Node): string | undefined =>
  node.type === T.Identifier ? node.name : node.type === T.MemberExpression ? memberName(node) : undefined;

/* Replaces a kafkajs producer that the file creates and keeps in a variable or a field. */
import { contains, enclosingClass, enclosingFunction } from '../../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { calledMethod, lastNameOf, memberName } from '../../syntax/static-name.js';
import { unwrapped, wrapped } from '../../syntax/unwrapped.js';
import { isAwaited, isWritten } from '../../syntax/usage.js';
import { isDeclaredAsExport, variableOf } from '../../syntax/variables.js';
import { walk } from '../../syntax/walk.js';
import type { FixContext, Source } from '../candidate.js';
import { localCallee } from '../preconditions/effects.js';
import { guardOf } from './abort-guard.js';
import { inserted, removed, replaced, type Change } from './change.js';
import { indentAt, layoutOf, moved } from './layout.js';
import { namesIn } from './names.js';
import { endOfLineComments, rangeWithComments } from './statements.js';

const FACTORY = 'createProducer';
const OLD = 'brokenProducer';

/** A variable or a field. */
interface Holder {
  readonly uses: readonly TSESTree.Node[];
  readonly initialiser: TSESTree.Node | null | undefined;
  /** The edits that let it be assigned. */
  readonly opening: Change;
  /** Moves an expression into a function, which is then called in its place. */
  readonly extract: (value: TSESTree.Node) => Change;
}

function variableHolder(source: Source, name: TSESTree.Node): Holder | undefined {
  const variable = variableOf(source, name);
  const declarator = variable?.defs[0]?.node;
  if (!variable || declarator?.type !== T.VariableDeclarator || isDeclaredAsExport(variable))
    return undefined;
  const { parent: declaration, id, init } = declarator;
  if (id.type !== T.Identifier || declaration.declarations.length > 1) return undefined;
  const [start] = declaration.range;
  const { newline, semicolon } = layoutOf(source);
  const own = indentAt(source, start);
  return {
    uses: variable.references.flatMap((use) => (use.init ? [] : use.identifier)),
    initialiser: init,
    opening: declaration.kind === 'const' ? [replaced([start, start + 'const'.length], 'let')] : [],
    extract: (value) => [
      inserted(
        start,
        `const ${FACTORY} = () => `,
        ...moved(source, value.range, own),
        semicolon + newline + own,
      ),
    ],
  };
}

function fieldHolder(
  { sourceCode: source, target }: FixContext,
  field: TSESTree.MemberExpression,
): Holder | undefined {
  const { body } = enclosingClass(field) ?? {};
  const method = body?.body.find((one) => contains(one, field));
  if (!body || !method || ('static' in method && method.static)) return undefined;
  const uses: TSESTree.Node[] = [];
  walk(body, source.visitorKeys, (node) => {
    if (
      node.type === T.MemberExpression &&
      node.object.type === T.ThisExpression &&
      memberName(node) === memberName(field)
    )
      uses.push(node);
  });
  const definition = body.body
    .filter((one) => one.type === T.PropertyDefinition)
    .find(({ key }) => source.getText(key) === source.getText(field.property));
  const modifier = definition?.readonly && source.getTokenBefore(definition.key);
  const { newline, indent, semicolon } = layoutOf(source);
  const own = indentAt(source, method.range[0]);
  const head = `${target.isTyped ? 'private ' : ''}${FACTORY}() {${newline}${own}${indent}return `;
  return {
    uses,
    initialiser: definition?.value,
    opening: modifier ? [removed([modifier.range[0], definition.key.range[0]])] : [],
    extract: (value) => [
      inserted(
        rangeWithComments(source, method)[0],
        head,
        ...moved(source, value.range, own + indent),
        `${semicolon}${newline}${own}}${newline}${newline}${own}`,
      ),
    ],
  };
}

/** The member that a use of the producer reads. `none` for an assignment, a test, or a variable through which it is only disconnected. */
function roleOf(source: Source, use: TSESTree.Node): string | undefined {
  const { parent } = wrapped(use);
  if (parent?.type === T.MemberExpression) return memberName(parent);
  const alias = parent?.type === T.VariableDeclarator ? variableOf(source, parent.id) : undefined;
  const isDisconnected = alias?.references.every(
    ({ init, identifier }) => init === true || lastNameOf(identifier.parent) === 'disconnect',
  );
  const isTested = parent?.type === T.UnaryExpression || parent?.type === T.IfStatement;
  return isDisconnected || isTested || isWritten(use) ? 'none' : undefined;
}

/**
 * Puts a new producer in the place of the one that has begun the transaction, before anything is awaited, so that no later call gets the old
 * one. Undefined if other code may hold it, send with it or have added a listener to it.
 *
 * @param statement - The statement of a handler after which to do so.
 */
export function newProducer(
  context: FixContext,
  attempt: TSESTree.TryStatement,
  statement: TSESTree.Node,
): Change | undefined {
  const { analysis, sourceCode: source } = context;
  const fn = enclosingFunction(attempt);
  // A begin in the `try` may fail because another call has a transaction open, whose producer must stay.
  const begins = analysis.sources.filter(
    ({ operation, node }) => operation === 'begin' && enclosingFunction(node) === fn,
  );
  const begin =
    begins.length === 1 && begins[0] && !contains(attempt, begins[0].node) ? begins[0].node : undefined;
  const written = begin && calledMethod(begin)?.receiver;
  if (!fn || !written || source.getText(begin).includes('?.') || namesIn(source, fn).has(OLD))
    return undefined;
  const receiver = unwrapped(written);
  const isField = receiver.type === T.MemberExpression && receiver.object.type === T.ThisExpression;
  const holder = isField ? fieldHolder(context, receiver) : variableHolder(source, receiver);
  if (
    !holder?.uses.every((use) => /^(?:none|connect|disconnect|transaction)$/.test(roleOf(source, use) ?? ''))
  )
    return undefined;

  const assigned = holder.uses.flatMap(({ parent }) =>
    parent?.type === T.AssignmentExpression ? parent.right : [],
  );
  const [value, ...others] = [holder.initialiser ?? [], assigned].flat();
  if (value?.type !== T.CallExpression || contains(fn, value)) return undefined;
  if (others.some((other) => source.getText(other) !== source.getText(value))) return undefined;
  const hasFactory = localCallee(context, value) !== undefined && value.arguments.length === 0;
  const isMovable =
    calledMethod(value)?.name === 'producer' && (isField || !source.getText(value).includes('this'));
  if (!hasFactory && (!isMovable || others.length > 0 || namesIn(source, source.ast).has(FACTORY)))
    return undefined;
  const creation = hasFactory ? source.getText(value) : `${isField ? 'this.' : ''}${FACTORY}()`;

  const usesAs = (role: string): TSESTree.Node[] => holder.uses.filter((use) => roleOf(source, use) === role);
  const isConnectedByCalls = usesAs('transaction').every((use) =>
    usesAs('connect').some(
      (one) =>
        one.parent?.parent?.parent?.parent?.parent === enclosingFunction(use)?.body &&
        isAwaited(one.parent?.parent ?? one) &&
        one.range[0] < use.range[0],
    ),
  );
  const [connect, disconnect] = [
    guardOf(context, statement, 'connect'),
    guardOf(context, statement, 'disconnect'),
  ];
  if (connect === undefined || disconnect === undefined) return undefined;
  const name = source.getText(receiver);
  const lines = [
    `const ${OLD} = ${source.getText(begin).replace(/\s*\.transaction\(\)$/, '')}`,
    `${name} = ${creation}`,
    ...(isConnectedByCalls ? [] : [`await ${name}.connect()${connect}`]),
    `await ${OLD}.disconnect()${disconnect}`,
  ];
  const { newline, semicolon } = layoutOf(source);
  const start = newline + indentAt(source, statement.range[0]);
  return [
    ...(hasFactory ? [] : [...holder.extract(value), replaced(value.range, creation)]),
    ...holder.opening,
    inserted(endOfLineComments(source, statement.range[1]), ...lines.map((line) => start + line + semicolon)),
  ];
}

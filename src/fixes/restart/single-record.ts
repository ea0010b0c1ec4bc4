/* The restart is automatic only if the resend is certain to carry the record that the abort discards. */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { staticName } from '../../support/syntax/static-name.js';
import { unwrapped } from '../../support/syntax/unwrapped.js';
import { initialiserOf, isReassigned, resolved, variableOf } from '../../support/syntax/variables.js';
import { reachableFrom } from '../../support/work-list.js';
import { definitionOf } from '../calls.js';
import type { FixContext } from '../candidate.js';
import { isData } from './creation.js';
import { allArgumentsFor } from './known-calls.js';
import type { Retry } from './retry.js';
import { inputsIn } from './same-records.js';

/** The fields of Java's `ProducerRecord`. */
const FIELDS = ['topic', 'partition', 'timestamp', 'key', 'value', 'headers'];

/**
 * Whether a send has one record, such as `{ topic, value }`. Any other argument may hold an iterator that the
 * first send empties, as `{ topic, messages: pending.values() }` does. The restart would then commit nothing.
 */
export function sendsSingleRecord(context: FixContext, send: TSESTree.CallExpression): boolean {
  const records = send.arguments.map((argument) => {
    // Other code may change a constant that is declared outside the function.
    const value = resolved(context.sourceCode, argument);
    return enclosingFunction(value) === enclosingFunction(send) ? value : argument;
  });
  // A parameter stands for what all of its callers pass.
  const sources = reachableFrom(records, (record) => allArgumentsFor(context, record)?.map(unwrapped) ?? []);
  return [...sources].every((node) => isRecordLiteral(node) || allArgumentsFor(context, node) !== undefined);
}

function isRecordLiteral(node: TSESTree.Node): boolean {
  if (node.type !== T.ObjectExpression) return false;
  // A spread or a getter has no name here.
  const names = node.properties.map((property) =>
    property.type === T.Property && property.kind === 'init'
      ? staticName(property.key, property.computed)
      : '',
  );
  return names.includes('value') && names.every((name = '') => FIELDS.includes(name));
}

/**
 * Whether an argument of the send has the same value in each attempt. A call or a member read may not: the
 * caller can empty `batch` while the first send of `{ topic, value: JSON.stringify(batch) }` is pending.
 */
export function isConstantDuring(context: FixContext, retry: Retry, expression: TSESTree.Node): boolean {
  const { sourceCode: source } = context;
  const node = unwrapped(expression);
  if (readsOnlyPrivateArguments(context, node)) return true;
  if (node.type === T.ObjectExpression) {
    return node.properties.every(
      (field) =>
        field.type === T.Property && !field.computed && isConstantDuring(context, retry, field.value),
    );
  }

  const variable = variableOf(source, node);
  const definition = variable?.defs[0];
  if (!variable || !definition || isReassigned(variable)) return false;
  // Another file can reassign its `export let current`, but not its `export const TOPIC = 'orders'`.
  if (definition.parent?.type === T.ImportDeclaration) {
    return definitionOf(context, { source, node }).node.type === T.Literal;
  }
  // A parameter, or a `const value = JSON.stringify(order)` before the retry
  if (!contains(retry.code, definition.node)) return true;
  // A `const value = …` inside the loop is evaluated again by each attempt.
  const value = initialiserOf(variable);
  return value !== undefined && value.range[1] <= node.range[0] && isConstantDuring(context, retry, value);
}

/**
 * Whether an expression reads only parameters for which every call, if there is one, passes a literal. After
 * `publish({ id: 1 })`, no other code has the object to change it.
 */
function readsOnlyPrivateArguments(context: FixContext, expression: TSESTree.Node): boolean {
  const { sourceCode: source } = context;
  return inputsIn(source, [expression]).every((input) =>
    allArgumentsFor(context, input)?.every((argument) => isData(source, argument)),
  );
}

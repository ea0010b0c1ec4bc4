/*
 * Whether a send has one record, such as `{ topic, value }`. Any other argument may hold an iterator that the
 * first send empties, as `{ topic, messages: pending.values() }` does. The restart would then commit nothing.
 */
import { enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { staticName } from '../../support/syntax/static-name.js';
import { unwrapped } from '../../support/syntax/unwrapped.js';
import { resolved } from '../../support/syntax/variables.js';
import { reachableFrom } from '../../support/work-list.js';
import type { FixContext } from '../candidate.js';
import { allArgumentsFor } from './known-calls.js';

/** The fields of Java's `ProducerRecord`. */
const FIELDS = ['topic', 'partition', 'timestamp', 'key', 'value', 'headers'];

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

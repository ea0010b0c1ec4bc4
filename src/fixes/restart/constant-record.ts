/*
 * Whether each attempt is certain to send the same record. The restart discards the first, and other code can
 * change an object or a Buffer while that send is pending.
 */
import { contains } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { unwrapped, wrapped } from '../../support/syntax/unwrapped.js';
import { globalPathOf, initialiserOf, usesOf, variableOf } from '../../support/syntax/variables.js';
import type { FixContext, Source } from '../candidate.js';
import { allArgumentsFor } from '../preconditions/known-calls.js';
import type { Retry } from './retry.js';

export function sendsConstantRecord(context: FixContext, { send, resend, code }: Retry): boolean {
  const { sourceCode } = context;
  const isSent = (use: TSESTree.Node): boolean => [send, resend].some((call) => call === wrapped(use).parent);

  /** @param names - The names that have led to the expression, which are the ways to reach its value. */
  function isConstant(expression: TSESTree.Node, names: readonly TSESTree.Node[]): boolean {
    const node = unwrapped(expression);
    // Each attempt evaluates `{ value: JSON.stringify(order) }` again, and may get another string.
    if (!contains(code, node) && isString(sourceCode, node)) return true;

    switch (node.type) {
      case T.Literal:
        return true;
      case T.TemplateLiteral:
        return node.expressions.every((part) => isConstant(part, []));
      case T.ObjectExpression:
        return (
          // After `const record = { … }; queue.push(record);`, other code can change it.
          names.every((name) => usesOf(sourceCode, name).every(isSent)) &&
          node.properties.every(
            (field) => field.type === T.Property && !field.computed && isConstant(field.value, []),
          )
        );
      default: {
        const initialiser = initialiserOf(variableOf(sourceCode, node));
        // A constant must be declared before its use, which also ends the search in `const a = { a }`.
        if (initialiser && initialiser.range[1] > node.range[0]) return false;
        const values = initialiser ? [initialiser] : allArgumentsFor(context, node);
        return values?.every((value) => isConstant(value, [...names, node])) ?? false;
      }
    }
  }
  return send.arguments.every((record) => isConstant(record, []));
}

/** `` `order-${id}` ``, `JSON.stringify(order)`, `String(id)` or `process.env.TOPIC` */
function isString(source: Source, node: TSESTree.Node): boolean {
  if (node.type === T.CallExpression) {
    return ['JSON.stringify', 'String'].includes(globalPathOf(source, node.callee) ?? '');
  }
  return node.type === T.TemplateLiteral || globalPathOf(source, node)?.startsWith('process.env.') === true;
}

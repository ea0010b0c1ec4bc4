/*
 * Whether a producer's settings are known to bring in no other code. A partitioner can make a send throw any
 * error, a callback can be given the producer, and `new Session({ producer })` wraps another one.
 */
import { isClientPackage } from '../../clients/packages.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { importedFrom } from '../../support/syntax/imported-from.ts';
import { hasType, isFunction } from '../../support/syntax/node-kinds.ts';
import { staticName } from '../../support/syntax/static-name.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';
import {
  globalPathOf,
  isDeclaredAsExport,
  resolved,
  usesOf,
  variableOf,
} from '../../support/syntax/variables.ts';
import type { Source } from '../candidate.ts';

/**
 * The keys whose values are data wherever they come from, as in `'bootstrap.servers': config.brokers`. The
 * classes in `'interceptor.classes': [Audit]` are code.
 */
const DATA_KEY =
  /\.(?!class(?:es)?$)\w+$|^(?:brokers|bootstrap(?:Servers|Brokers)|clientId|transactionalId)$/;

export function isKnownSetting(source: Source, expression: TSESTree.Node): boolean {
  const node = resolved(source, expression);
  // A constant must be declared before its use, which also ends the search in `const a = { a }`.
  if (node.range[1] > expression.range[1]) return false;
  if (hasType(node, [T.ObjectExpression, T.ArrayExpression]) && hasOtherUse(source, expression)) return false;

  switch (node.type) {
    case T.Literal:
    case T.TemplateLiteral:
    case T.UnaryExpression:
    case T.BinaryExpression:
      return true;
    case T.LogicalExpression:
      return isKnownSetting(source, node.left) && isKnownSetting(source, node.right);
    case T.SpreadElement:
      return isKnownSetting(source, node.argument);
    case T.ArrayExpression:
      return node.elements.every((element) => !element || isKnownSetting(source, element));
    case T.ObjectExpression:
      return node.properties.every((property) => {
        if (property.type !== T.Property) return isKnownSetting(source, property);
        const isData = DATA_KEY.test(staticName(property.key, property.computed) ?? '');
        return isData ? !isFunction(property.value) : isKnownSetting(source, property.value);
      });
    case T.Identifier:
    case T.MemberExpression:
      // `process.env.ID`, or the client's own code, such as `Partitioners.LegacyPartitioner`
      return (
        globalPathOf(source, node)?.startsWith('process.env.') === true ||
        isClientPackage(importedFrom(source, node) ?? '')
      );
    default:
      return false;
  }
}

/** Whether other code may add to a constant, as `configure(settings)` or `settings.onReady = …` does. */
function hasOtherUse(source: Source, expression: TSESTree.Node): boolean {
  const name = unwrapped(expression);
  const variable = variableOf(source, name);
  return variable !== undefined && (isDeclaredAsExport(variable) || usesOf(source, name).length > 1);
}

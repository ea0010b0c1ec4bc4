import { constantOf } from '../../support/syntax/constants.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isAbsentValue } from '../../support/syntax/node-kinds.ts';
import { lastNameOf } from '../../support/syntax/static-name.ts';
import { isParameter, resolved, variableOf } from '../../support/syntax/variables.ts';
import { someNode } from '../../support/syntax/walk.ts';
import type { Candidate, FixContext, Source } from '../candidate.ts';
import { replaced } from '../editing/change.ts';
import { appendedProperty, propertyNamed } from '../editing/properties.ts';

type MessageIds = 'setRequired' | 'setAll';

/** Whether a variable is a parameter that is declared as `id: string`. */
function isRequiredString(source: Source, node: TSESTree.Node): boolean {
  const name = variableOf(source, node)?.identifiers[0];
  return name?.typeAnnotation?.typeAnnotation.type === T.TSStringKeyword && !name.optional;
}

/** Whether an id may be undefined: an optional or untyped parameter, a field of one, `a?.id` or `a && id`. */
function isOptional(source: Source, expression: TSESTree.Node): boolean {
  const node = resolved(source, expression);
  if (node.type === T.MemberExpression) return node.optional || isOptional(source, node.object);
  if (node.type === T.LogicalExpression) return node.operator === '&&' || isOptional(source, node.right);
  if (node.type === T.ConditionalExpression) {
    return [node.consequent, node.alternate].some((branch) => isOptional(source, branch));
  }
  const declarator = variableOf(source, node)?.defs[0]?.node;
  if (declarator?.type === T.VariableDeclarator) {
    return !declarator.init || isOptional(source, declarator.init);
  }
  return (isParameter(source, node) && !isRequiredString(source, node)) || isAbsentValue(node);
}

/**
 * Whether the options around a node may also serve sends outside a transaction, which the settings for
 * transactions would slow down or refuse. The signs are a `transactionalId` that is missing or optional, and
 * `acks: 0` or `acks: 1` anywhere in the file.
 */
function mayServeNonTransactionalSends(source: Source, node: TSESTree.Node): boolean {
  const options = [...source.getAncestors(node), node].filter((outer) => outer.type === T.ObjectExpression);
  const id = options.map((object) => propertyNamed(object, 'transactionalId')).findLast(Boolean);
  const relaxesAcks = (option: TSESTree.Node): boolean =>
    option.type === T.Property &&
    lastNameOf(option.key) === 'acks' &&
    Number(constantOf(source, option.value)) >= 0;
  return !id || isOptional(source, id.value) || someNode(source.ast, source.visitorKeys, relaxesAcks);
}

/** Sets a producer option to the value that the client requires for transactions. */
export function requiredSetting(context: FixContext): Candidate<MessageIds>[] {
  const { finding, sourceCode, target } = context;
  const { node, detail, quoted } = finding;
  if (mayServeNonTransactionalSends(sourceCode, node)) return [];

  // The properties that let a restarted producer reuse its id, as code: `producerId: -1n, producerEpoch: -1`.
  const allSettings = quoted?.['settings'];
  if (allSettings !== undefined && node.type === T.ObjectExpression) {
    // A literal such as `-1n` needs ES2020.
    const settings = target.syntax >= 2020 ? allSettings : allSettings.replace(/(-?\d+)n\b/, 'BigInt($1)');
    const change = appendedProperty(sourceCode, node, ...settings.split(', '));
    return [{ change, messageId: 'setAll', data: { settings } }];
  }

  const setting = quoted?.['setting'];
  const value = quoted?.['value'];
  if (detail !== 'setting' || setting === undefined || value === undefined) return [];
  const candidate = (change: Candidate<MessageIds>['change']): Candidate<MessageIds>[] => [
    { change, messageId: 'setRequired', data: { setting, value } },
  ];
  if (node.type === T.Property && !node.shorthand) return candidate([replaced(node.value.range, value)]);
  // A nested setting, written `a.b`, belongs in an inner object, which this fix does not write.
  if (node.type !== T.ObjectExpression || setting.includes('.')) return [];
  return candidate(appendedProperty(sourceCode, node, `${setting}: ${value}`));
}

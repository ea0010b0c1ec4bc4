import { AST_NODE_TYPES as T } from '../../syntax/estree.js';
import type { Candidate, FixContext } from '../candidate.js';
import { replaced } from '../editing/change.js';
import { appendedProperty } from '../editing/properties.js';

type MessageIds = 'setRequired' | 'setAll';

/** Sets a producer option to the value that the client requires for transactions. */
export function requiredSetting({ finding, sourceCode, target }: FixContext): Candidate<MessageIds>[] {
  const { node, detail, quoted } = finding;
  const all = quoted?.['settings'];
  if (all !== undefined && node.type === T.ObjectExpression) {
    const settings = target.syntax >= 2020 ? all : all.replace(/(-?\d+)n\b/, 'BigInt($1)');
    const change = [appendedProperty(sourceCode, node, ...settings.split(', '))];
    return [{ change, messageId: 'setAll', data: { settings } }];
  }
  const setting = quoted?.['setting'];
  const value = quoted?.['value'];
  if (detail !== 'setting' || setting === undefined || value === undefined) return [];
  const candidate = (change: Candidate<MessageIds>['change']): Candidate<MessageIds>[] => [
    { change, messageId: 'setRequired', data: { setting, value } },
  ];
  if (node.type === T.Property && !node.shorthand) return candidate([replaced(node.value.range, value)]);
  // A nested setting belongs in an object of its own.
  if (node.type !== T.ObjectExpression || setting.includes('.')) return [];
  return candidate([appendedProperty(sourceCode, node, ...`${setting}: ${value}`.split(', '))]);
}

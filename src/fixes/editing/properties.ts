import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { staticName } from '../../syntax/static-name.js';
import type { Source } from '../candidate.js';
import { inserted, replaced, type Edit } from './change.js';
import { indentAt, isFirstOnLine, layoutOf } from './layout.js';

/** The last property of that name in an object literal. */
export const propertyNamed = (
  object: TSESTree.ObjectExpression,
  name: string,
): TSESTree.Property | undefined =>
  object.properties.findLast(
    (property): property is TSESTree.Property =>
      property.type === T.Property && staticName(property.key, property.computed) === name,
  );

/** Adds properties at the end of an object literal, in the layout of the last one. */
export function appendedProperty(
  source: Source,
  object: TSESTree.ObjectExpression,
  ...properties: readonly string[]
): Edit {
  const last = object.properties.at(-1);
  if (!last) return replaced(object.range, `{ ${properties.join(', ')} }`);
  const separator = isFirstOnLine(source, last.range[0])
    ? `,${layoutOf(source).newline}${indentAt(source, last.range[0])}`
    : ', ';
  return inserted(last.range[1], separator + properties.join(separator));
}

import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { staticName } from '../../support/syntax/static-name.ts';
import type { Source } from '../candidate.ts';
import { inserted, type Change } from './change.ts';
import { isFirstOnLine, lineBreakAt } from './layout.ts';
import { endOfLineComments } from './statements.ts';

/** The last property of that name in an object literal. */
export const propertyNamed = (
  object: TSESTree.ObjectExpression,
  name: string,
): TSESTree.Property | undefined =>
  object.properties.findLast(
    (property): property is Exclude<typeof property, TSESTree.SpreadElement> =>
      property.type === T.Property && staticName(property.key, property.computed) === name,
  );

/** Adds properties at the end of an object literal, in the layout of the last one. */
export function appendedProperty(
  source: Source,
  object: TSESTree.ObjectExpression,
  ...properties: readonly string[]
): Change {
  const last = object.properties.at(-1);
  if (!last) return [inserted(object.range[0] + 1, ` ${properties.join(', ')} `)];
  if (!isFirstOnLine(source, last.range[0])) return [inserted(last.range[1], `, ${properties.join(', ')}`)];
  const line = lineBreakAt(source, last);
  const added = line + properties.join(`,${line}`);
  const next = source.getTokenAfter(last);
  // A comment at the end of the last line stays with its property.
  return next?.value === ','
    ? [inserted(endOfLineComments(source, next.range[1]), `${added},`)]
    : [inserted(last.range[1], ','), inserted(endOfLineComments(source, last.range[1]), added)];
}

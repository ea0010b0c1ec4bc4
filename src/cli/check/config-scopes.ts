/* Reads from the syntax of a flat ESLint configuration to which files each part of it applies. */
import { minimatch } from 'minimatch';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { staticName } from '../../support/syntax/static-name.ts';
import type { ConfigContents } from './config-contents.ts';
import type { ConfigNode } from './config-syntax.ts';

function globsIn(node: TSESTree.Node): string[] | undefined {
  if (node.type !== T.ArrayExpression) return undefined;
  const globs = node.elements.map((element) => (element?.type === T.Literal ? element.value : undefined));
  return globs.every((glob) => typeof glob === 'string') ? globs : undefined;
}

const matches = (file: string, glob: string): boolean =>
  minimatch(file, glob.replace(/^(!?)\.\//, '$1'), { dot: true });

/** Whether one property of a configuration object admits a file. Undefined if the syntax does not show it. */
function admits(property: TSESTree.ObjectLiteralElement, file: string): boolean | undefined {
  if (property.type !== T.Property) return true;
  const key = staticName(property.key, property.computed);
  if (key === 'basePath') return undefined; // it changes the folder that the globs start from
  if (key !== 'files' && key !== 'ignores') return true;
  const globs = globsIn(property.value);
  if (!globs) return undefined;
  if (key === 'files') return globs.some((glob) => matches(file, glob));
  // The last pattern that matches decides, and `!` includes a file again.
  const lastMatch = globs.findLast((glob) => matches(file, glob.replace(/^!/, '')));
  return lastMatch === undefined || lastMatch.startsWith('!');
}

/** An entry inside one of these, as in `isCi ? strict : recommended`, may not apply at all. */
const CONDITIONALS: readonly T[] = [T.ConditionalExpression, T.LogicalExpression, T.IfStatement];

/**
 * Whether a node applies to a file, named from the configuration's folder. Undefined if the syntax does not
 * show that.
 */
export function appliesTo(
  { ancestors }: ConfigNode,
  file: string,
  { keys }: ConfigContents,
): boolean | undefined {
  if (ancestors.some(({ type }) => CONDITIONALS.includes(type))) return undefined;
  const answers = ancestors.flatMap((node) =>
    node.type === T.ObjectExpression ? node.properties.map((property) => admits(property, file)) : [],
  );
  if (answers.includes(false)) return false;
  // `const off = { 'kafka-transactions/…': 'off' }` takes its files from the place where it is used.
  const declaration = ancestors.findIndex(({ type }) => type === T.VariableDeclarator);
  const isUsedElsewhere =
    declaration >= 0 &&
    !ancestors.slice(declaration).some(({ type }) => type === T.ArrayExpression || type === T.CallExpression);
  const hasScopes = ['files', 'ignores', 'basePath'].some((key) => keys.has(key));
  return answers.includes(undefined) || (isUsedElsewhere && hasScopes) ? undefined : true;
}

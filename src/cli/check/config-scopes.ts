/* Reads from the text of a flat ESLint configuration to which files each part of it applies. */
import { minimatch } from 'minimatch';
import { parseJavaScript } from '../../analysis/project/parse.js';
import { typescriptParser } from '../../analysis/project/typescript-parser.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { staticName } from '../../support/syntax/static-name.js';

/** Whether the code at an offset applies to a file, named from the configuration's folder. Undefined if the text does not show that. */
export type AppliesTo = (offset: number, file: string) => boolean | undefined;

function parse(text: string): TSESTree.Node | undefined {
  try {
    return parseJavaScript(text);
  } catch {
    try {
      return typescriptParser.parseForESLint(text, { range: true }).ast as TSESTree.Node;
    } catch {
      return undefined;
    }
  }
}

/** The nodes that contain an offset, from the outermost. */
function nodesAround(node: TSESTree.Node, offset: number): TSESTree.Node[] {
  const child = Object.entries(node)
    .flatMap(([key, value]: [string, unknown]) => (key === 'parent' ? [] : value))
    .find((value): value is TSESTree.Node => {
      const range = (value as Partial<TSESTree.Node> | null | undefined)?.range;
      return range !== undefined && range[0] <= offset && offset < range[1];
    });
  return child ? [node, ...nodesAround(child, offset)] : [node];
}

function globsIn(node: TSESTree.Node): string[] | undefined {
  if (node.type !== T.ArrayExpression) return undefined;
  const globs = node.elements.map((one) => (one?.type === T.Literal ? one.value : undefined));
  return globs.every((glob) => typeof glob === 'string') ? globs : undefined;
}

const matches = (file: string, glob: string): boolean =>
  minimatch(file, glob.replace(/^(!?)\.\//, '$1'), { dot: true });

/** Whether one property of a configuration object admits a file. */
function admits(property: TSESTree.ObjectLiteralElement, file: string): boolean | undefined {
  if (property.type !== T.Property) return true;
  const key = staticName(property.key, property.computed);
  if (key === 'basePath') return undefined;
  if (key !== 'files' && key !== 'ignores') return true;
  const globs = globsIn(property.value);
  if (!globs) return undefined;
  if (key === 'files') return globs.some((glob) => matches(file, glob));
  // The last pattern that matches decides, and `!` includes a file again.
  return globs.findLast((glob) => matches(file, glob.replace(/^!/, '')))?.startsWith('!') ?? true;
}

/** Code in these may be used for some files only, or not at all. */
const INDIRECT: readonly string[] = [T.ConditionalExpression, T.LogicalExpression, T.IfStatement];

export function scopesOf(text: string): AppliesTo {
  const hasScopes = /\b(?:files|ignores|basePath)['"]?\s*[:,]/.test(text);
  let program: { readonly ast: TSESTree.Node | undefined } | undefined;
  return (offset, file) => {
    const { ast } = (program ??= { ast: parse(text) });
    if (!ast) return undefined;
    const nodes = nodesAround(ast, offset);
    if (nodes.some(({ type }) => INDIRECT.includes(type))) return undefined;
    const answers = nodes.flatMap((node) =>
      node.type === T.ObjectExpression ? node.properties.map((property) => admits(property, file)) : [],
    );
    if (answers.includes(false)) return false;
    // `const off = { 'kafka-transactions/…': 'off' }` takes its files from the place where it is used.
    const declaration = nodes.findIndex(({ type }) => type === T.VariableDeclarator);
    const isFragment =
      declaration >= 0 &&
      !nodes.slice(declaration).some(({ type }) => type === T.ArrayExpression || type === T.CallExpression);
    return answers.includes(undefined) || (isFragment && hasScopes) ? undefined : true;
  };
}

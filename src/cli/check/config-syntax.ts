/* Parses an ESLint configuration of any format into one kind of syntax tree, without executing it. */
import { extname } from 'node:path';
import { readConfig } from '../../analysis/project/resolution/config-file.ts';
import { readSource } from '../../analysis/project/file-system.ts';
import { parseJavaScript } from '../../analysis/project/parse.ts';
import { typescriptParser } from '../../analysis/project/typescript-parser.ts';
import type { TSESTree } from '../../support/syntax/estree.ts';
import { isNode } from '../../support/syntax/walk.ts';

export interface ConfigNode<Node extends TSESTree.Node = TSESTree.Node> {
  readonly node: Node;
  /** The nodes that contain it, from the outermost. */
  readonly ancestors: readonly TSESTree.Node[];
}

/** A configuration file as code. JSON and YAML become an object literal. */
function codeOf(path: string): string {
  const text = readSource(path) ?? '';
  if (/^\.[cm]?[jt]s$/.test(extname(path))) {
    return text;
  }
  const fields = readConfig(path, 'yaml');
  const isJson = extname(path) === '.json' || text.trimStart().startsWith('{');
  // The line break ends a `//` comment on the last line.
  return `(${isJson || !fields ? text : JSON.stringify(fields)}\n)`;
}

function parse(code: string): TSESTree.Node | undefined {
  try {
    return parseJavaScript(code);
  } catch {
    try {
      return typescriptParser.parseForESLint(code, { range: true }).ast as TSESTree.Node;
    } catch {
      return undefined;
    }
  }
}

function flatten(node: TSESTree.Node, ancestors: readonly TSESTree.Node[]): ConfigNode[] {
  const path = [...ancestors, node];
  const children = Object.entries(node)
    .flatMap(([key, value]: [string, unknown]) => (key === 'parent' ? [] : value))
    .filter(isNode);
  return [{ node, ancestors }, ...children.flatMap((child) => flatten(child, path))];
}

/** All nodes of a configuration file; undefined if it has a syntax error. */
export function configNodesIn(path: string): readonly ConfigNode[] | undefined {
  const program = parse(codeOf(path));
  return program && flatten(program, []);
}

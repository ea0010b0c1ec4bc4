import type { TSESTree } from '@typescript-eslint/utils';

type VisitorKeys = Readonly<Record<string, readonly string[] | undefined>>;

/** The nodes directly below a node, in the order of the text. `keys` are the parser's visitor keys. */
export function childrenOf(node: TSESTree.Node, keys: VisitorKeys): TSESTree.Node[] {
  const fields = node as unknown as Record<string, unknown>;
  // `flatMap` takes several times as long, and this runs for every node.
  const children: TSESTree.Node[] = [];
  for (const key of keys[node.type] ?? []) {
    const field = fields[key];
    if (Array.isArray(field)) for (const child of field.filter(isNode)) children.push(child);
    else if (isNode(field)) children.push(field);
  }
  return children;
}

export const isNode = (value: unknown): value is TSESTree.Node =>
  typeof value === 'object' && value !== null && typeof (value as { type?: unknown }).type === 'string';

/** Visits a node and everything below it, in the order of the text. */
export function walk(node: TSESTree.Node, keys: VisitorKeys, visit: (node: TSESTree.Node) => void): void {
  someNode(node, keys, (at) => {
    visit(at);
    return false;
  });
}

/** Whether a node, or one below it, passes a test. */
export function someNode(
  node: TSESTree.Node,
  keys: VisitorKeys,
  test: (node: TSESTree.Node) => boolean,
): boolean {
  const stack: TSESTree.Node[] = [node];
  for (let at = stack.pop(); at; at = stack.pop()) {
    if (test(at)) return true;
    for (const child of childrenOf(at, keys).reverse()) stack.push(child);
  }
  return false;
}

/** A node and everything below it, in the order of the text. */
export function nodesIn(
  { visitorKeys }: { readonly visitorKeys: VisitorKeys },
  tree: TSESTree.Node,
): TSESTree.Node[] {
  const nodes: TSESTree.Node[] = [];
  walk(tree, visitorKeys, (node) => nodes.push(node));
  return nodes;
}

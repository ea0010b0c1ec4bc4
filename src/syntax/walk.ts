import type { TSESTree } from '@typescript-eslint/utils';

/** The nodes directly below a node, in the order of the text. `keys` are the parser's visitor keys. */
export function childrenOf(
  node: TSESTree.Node,
  keys: Readonly<Record<string, readonly string[] | undefined>>,
): TSESTree.Node[] {
  const children: TSESTree.Node[] = [];
  for (const key of keys[node.type] ?? []) {
    const child = (node as unknown as Record<string, unknown>)[key];
    if (Array.isArray(child)) {
      for (const item of child) if (isNode(item)) children.push(item);
    } else if (isNode(child)) {
      children.push(child);
    }
  }
  return children;
}

const isNode = (value: unknown): value is TSESTree.Node =>
  typeof value === 'object' && value !== null && typeof (value as { type?: unknown }).type === 'string';

/** Visits a node and everything below it, in the order of the text. */
export function walk(
  node: TSESTree.Node,
  keys: Readonly<Record<string, readonly string[] | undefined>>,
  visit: (node: TSESTree.Node) => void,
): void {
  const stack: TSESTree.Node[] = [node];
  for (let at = stack.pop(); at; at = stack.pop()) {
    visit(at);
    const children = childrenOf(at, keys);
    for (let i = children.length - 1; i >= 0; i--) stack.push(children[i] as TSESTree.Node);
  }
}

/** Whether a node, or one below it, passes a test. */
export function someNode(
  node: TSESTree.Node,
  keys: Readonly<Record<string, readonly string[] | undefined>>,
  test: (node: TSESTree.Node) => boolean,
): boolean {
  const stack: TSESTree.Node[] = [node];
  for (let at = stack.pop(); at; at = stack.pop()) {
    if (test(at)) return true;
    stack.push(...childrenOf(at, keys));
  }
  return false;
}

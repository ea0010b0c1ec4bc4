import type { TSESTree } from './estree.ts';

/** The nodes of svelte-eslint-parser that hold statements: a `<script>` element, and `$: statement`. */
const SVELTE_PARENTS: ReadonlySet<string> = new Set(['SvelteScriptElement', 'SvelteReactiveStatement']);

const statementsIn = (node: TSESTree.Node): TSESTree.Node[] =>
  SVELTE_PARENTS.has(node.type)
    ? [(node as unknown as { body: TSESTree.Node | TSESTree.Node[] }).body].flat().flatMap(statementsIn)
    : [node];

/** The top-level statements of a file. Those of a Svelte component are inside its elements. */
export const scriptStatements = ({ body }: TSESTree.Program): TSESTree.Node[] => body.flatMap(statementsIn);

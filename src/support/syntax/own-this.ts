import { AST_NODE_TYPES as T, type Source } from './estree.ts';
import type { FunctionNode } from './node-kinds.ts';

/** Whether a function uses its own `this` or `arguments`, so that its body cannot be moved out of it. */
export const hasOwnThis = (source: Source, fn: FunctionNode): boolean =>
  fn.type !== T.ArrowFunctionExpression &&
  source.getTokens(fn.body).some(({ value }) => value === 'this' || value === 'arguments');

/*
 * The syntax tree's types and constants. The constants are bundled, so the package does not depend on
 * typescript-eslint.
 */
import * as types from '@typescript-eslint/types';
import type { TSESLint, TSESTree } from '@typescript-eslint/utils';

export type { TSESLint, TSESTree };
export type Source = Readonly<TSESLint.SourceCode>;

// A re-export would call a getter at each use.
export const { AST_NODE_TYPES, AST_TOKEN_TYPES } = types;
export type AST_NODE_TYPES = types.AST_NODE_TYPES;

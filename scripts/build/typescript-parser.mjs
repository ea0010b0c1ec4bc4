// The entry of dist/vendor/typescript-parser.cjs.
// Unlike the parser's own `parse`, this one computes no scopes.
export { parseForESLint } from '@typescript-eslint/parser';
export { parse } from '@typescript-eslint/typescript-estree';

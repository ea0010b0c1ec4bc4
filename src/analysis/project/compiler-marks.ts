/* The text by which the output of a compiler or a bundler is recognised. */

export const MAP_COMMENT = /^\/\/[#@] sourceMappingURL=(\S+)\s*$/m;

/**
 * What `tsc` writes and people do not: the comment, its helpers for modules and `async`, and `catch` on a
 * line of its own.
 */
export const COMPILER_MARKS = [
  MAP_COMMENT,
  /^Object\.defineProperty\(exports, "__esModule"/m,
  /^var __(?:awaiter|decorate|importDefault|importStar) = \(this && /m,
  /^(?: {4})+\}\r?\n(?: {4})+catch [({]/m,
];

/** The comment with which esbuild and Bun start each module of a bundle. */
export const MODULE_COMMENT = /^\/\/ (\S+\.[cm]?tsx?)\r?\nvar /m;

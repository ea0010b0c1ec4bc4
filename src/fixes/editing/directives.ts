/* Comments that instruct a linter, a compiler or a coverage tool. */
import { AST_TOKEN_TYPES, type TSESTree } from '../../support/syntax/estree.ts';
import type { Source } from '../candidate.ts';
import { isKept, type Change } from './change.ts';

/** The look-ahead keeps `eslint-disable` from matching `eslint-disable-next-line`. */
const WIDE_DIRECTIVE =
  /^[\s*]*(?:(?:eslint-|oxlint-|tslint:)(?:disable|enable|env)(?![\w-])|eslint\s+\S+\s*:|@ts-(?:no)?check|biome-ignore-(?:all|start|end)|(?:istanbul|[cv]8) ignore (?:file|start|stop)|\/\s*<reference)/;
const LINE_DIRECTIVE = /^\s*(?:(?:es|ox)lint-disable-(?:next-)?line|@ts-(?:ignore|expect-error))/;

/**
 * Whether a comment applies to a file or a region, as `eslint-disable` does, and so does not belong to the
 * next statement.
 */
export const isWideDirective = ({ type, value }: TSESTree.Comment): boolean =>
  WIDE_DIRECTIVE.test(value) || (type === AST_TOKEN_TYPES.Block && /^\s*(?:globals?|exported)\s/.test(value));

/** Whether a change deletes a directive that may cover code which stays. */
export const losesDirective = (source: Source, change: Change): boolean =>
  source.getAllComments().some((comment) => {
    if (isKept(comment, change)) return false;
    if (!LINE_DIRECTIVE.test(comment.value)) return isWideDirective(comment);
    const coveredLine = comment.loc.end.line + (comment.value.includes('disable-line') ? 0 : 1);
    return source.ast.tokens.some(
      (token) => token.loc.start.line === coveredLine && /\w/.test(token.value) && isKept(token, change),
    );
  });

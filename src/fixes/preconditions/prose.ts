/*
 * What comments and messages tell their readers. This can withhold a change or add to its description; it
 * never shows that a change is safe.
 */
import { AST_TOKEN_TYPES, type TSESTree } from '../../support/syntax/estree.ts';
import type { Source } from '../candidate.ts';
import { enclosingStatement } from '../editing/statements.ts';

/** The types of the tokens that hold the user's text. */
const PROSE = [AST_TOKEN_TYPES.String, AST_TOKEN_TYPES.Template, AST_TOKEN_TYPES.Line, AST_TOKEN_TYPES.Block];

export const isProse = ({ type }: TSESTree.Token): boolean => PROSE.includes(type);

const ON_PURPOSE =
  /ignor|swallow|suppress|best.effort|no.?op\b|non.?fatal|carry on|continu|(?:n't|not|never) (?:re-?)?throw/i;
const ROLLBACK = /abort|roll(?:ed|ing)?[ _-]?back|revert|discard/i;
const RETRY =
  /\b(?:re-?(?:tr[yi]|sen[dt])|again\b|once more|one more|twice\b|attempt|tr(?:y|ies|ying)\b|back(?:ing)?.?off)/i;

/** Whether a comment or a message in or above a handler says that the error is meant to end there. */
export const explainsSwallowing = (source: Source, handler: TSESTree.Node): boolean =>
  [
    ...source.getCommentsBefore(enclosingStatement(handler.parent ?? handler) ?? handler),
    ...source.getTokens(handler, { includeComments: true }).filter(isProse),
  ].some(({ value }) => ON_PURPOSE.test(value));

/** Whether some statements may tell somebody that the transaction was aborted. */
export const mentionsRollback = (source: Source, statements: readonly TSESTree.Node[]): boolean =>
  statements.some((statement) => source.getTokens(statement).some(({ value }) => ROLLBACK.test(value)));

/** Whether a text says that the program continues after an error, as "skipped" or "will retry" does. */
export const announcesSurvival = (text: string): boolean =>
  ON_PURPOSE.test(text) || RETRY.test(text) || /skip|drop|nothing/i.test(text);

export const announcesRetry = (text: string): boolean => RETRY.test(text);

import type { TSESLint } from '@typescript-eslint/utils';
import type { Analysis, Finding, FindingKind } from '../analysis/result.js';
import type { Change } from './editing/change.js';
import type { Target } from './target.js';

/** A change that may resolve a finding. */
export interface Candidate<MessageIds extends string> {
  readonly change: Change;
  /** Whether its preconditions allow it as an autofix. Verification then checks that it removes the finding and adds none. */
  readonly isSafe: boolean;
  /** Its purpose is to make a name refer to another variable. */
  readonly rebinds?: true;
  /** Suggested only if no earlier candidate is. */
  readonly isLastResort?: boolean;
  /** The message if it becomes a suggestion. */
  readonly messageId: MessageIds;
  readonly data?: Readonly<Record<string, string>>;
  /**
   * The messages to use instead when the change leads to a new finding, by its kind. Each says what remains to be done. A change that
   * leads to a kind without a message is not suggested.
   */
  readonly followUps?: Readonly<Partial<Record<FindingKind | 'any', MessageIds>>>;
}

/** A change, and the finding that it is meant to remove. */
export interface Proposal extends Pick<Candidate<string>, 'change' | 'rebinds'> {
  readonly finding: Finding;
}

/** What a fix generator works from: a finding and its file. */
export interface FixContext {
  readonly finding: Finding;
  readonly analysis: Analysis;
  readonly sourceCode: Readonly<TSESLint.SourceCode>;
  readonly filename: string;
  readonly target: Target;
}

import type { TSESLint, TSESTree } from '@typescript-eslint/utils';
import type { Analysis, Finding } from '../analysis/result.js';
import type { FindingKind } from '../checks/finding-kind.js';
import type { ClientId } from '../clients/index.js';
import type { Source } from '../syntax/estree.js';
import { SAFE, weakest, type Applicability } from './applicability.js';
import type { Change } from './editing/change.js';
import type { Target } from './target.js';

export type { Source };
export type Context = Readonly<TSESLint.RuleContext<string, readonly unknown[]>>;

/** An entry of the list in autofixes.ts, and the code that its conditions are about. */
export type Autofix =
  | { readonly is: 'remove-branch'; readonly deadCode: readonly TSESTree.Node[] }
  /** Removes a resend or a second abort, so that the first attempt fails as the last one did. */
  | { readonly is: 'remove-repeat'; readonly attempt: TSESTree.Node }
  | { readonly is: 'make-default'; readonly branch: TSESTree.IfStatement | TSESTree.SwitchCase };

/** A change that may resolve a finding. */
export interface Candidate<MessageIds extends string> {
  readonly change: Change;
  /** Without this, it is a suggestion. */
  readonly autofix?: Autofix | undefined;
  /** A limit on its tier. Verification can add others. */
  readonly applicability?: Applicability;
  /** The findings that it removes together, if there are several. */
  readonly resolves?: readonly Finding[];
  /** The statement or promise from which an error will propagate, where the program carries on today. */
  readonly raisesAt?: TSESTree.Node | undefined;
  /** It mends one of the three main mistakes, so its verification may cost more. */
  readonly isRepair?: boolean;
  /** Its purpose is to make a name refer to another variable. */
  readonly rebinds?: boolean;
  /** Suggested only if no earlier candidate is. It can still be the autofix. */
  readonly isLastResort?: boolean;
  /** The message if it becomes a suggestion. */
  readonly messageId: MessageIds;
  readonly data?: Readonly<Record<string, string>>;
  /**
   * The messages to use instead when the change uncovers another mistake, by its kind. Each says what remains to be done. A change that
   * leads to a kind without a message is not suggested.
   */
  readonly followUps?: Readonly<Partial<Record<FindingKind | 'any', MessageIds>>>;
}

/** A candidate to which its rule adds the message. */
export type Unnamed = Omit<Candidate<never>, 'messageId'>;

export const named = <Id extends string>(messageId: Id, candidates: readonly Unnamed[]): Candidate<Id>[] =>
  alternatives<Id>(candidates.map((one) => ({ ...one, messageId })));

/** Candidates of which only the first that works is suggested. */
export const alternatives = <Ids extends string>(candidates: readonly Candidate<Ids>[]): Candidate<Ids>[] =>
  candidates.map((candidate) => ({ ...candidate, isLastResort: true }));

/** Candidates that are at most as applicable as a limit. */
export const limited = <One extends Pick<Candidate<string>, 'applicability'>>(
  candidates: readonly One[],
  limit: Applicability,
): One[] => candidates.map((one) => ({ ...one, applicability: weakest(limit, one.applicability ?? SAFE) }));

/** A change, and the findings that it is meant to remove. */
export interface Proposal extends Pick<Candidate<string>, 'change' | 'rebinds'> {
  readonly resolves: readonly Finding[];
}

/** What a fix generator works from: a finding and its file. */
export interface FixContext {
  readonly finding: Finding;
  /** What all rules that are on report in the file. */
  readonly reported: readonly Finding[];
  readonly analysis: Analysis;
  readonly sourceCode: Source;
  readonly target: Target;
  /** Parses a text as the file was parsed. */
  readonly parse: (text: string) => Source | undefined;
  /** Whether another file of the project may import this one. */
  readonly isImported: () => boolean;
}

/** The client that a change is written for. */
export const clientOf = ({ finding: { client }, target }: FixContext): ClientId =>
  client === 'kafkajs-like' ? (target.client ?? client) : client;

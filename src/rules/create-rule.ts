import type { TSESLint, TSESTree } from '@typescript-eslint/utils';
import { analysisOf, isFileSkipped, reportedFindings, switchOn } from '../analysis/index.ts';
import type { Finding, NamedError } from '../analysis/result.ts';
import type { FindingKind } from '../analysis/checks/finding-kind.ts';
import { documentationUrl } from '../documentation-url.ts';
import type { Candidate, FixContext } from '../fixes/candidate.ts';
import { titleOf, type FixKind } from '../fixes/fix-kinds.ts';
import { offersFor, type Offer } from '../fixes/offers.ts';
import {
  joined,
  placeholdersIn,
  recordDiagnostic,
  templatesOf,
  type Wording,
} from './messages/diagnostics.ts';
import { titleData } from './messages/fix-descriptions.ts';
import { fullMessageOf, REMOTE, type FullMessage, type Message } from './messages/full-message.ts';
import { findingRelativeTo } from './messages/relative-places.ts';
import { exampleOf } from './messages/wording.ts';
import { remediesOf, type Remedy } from './messages/remedies.ts';

/** What a rule says of itself in its documentation. */
export interface RuleDocs {
  readonly description: string;
  /** The first preset that switches the rule on: the rules of `recommended` are in `strict`, too. */
  readonly preset: 'recommended' | 'strict';
  /** The rule is a warning in that preset, and otherwise an error. */
  readonly warnsInRecommended?: true;
  readonly warnsInStrict?: true;
}

/** A rule's own part: which findings it takes, and what it says of each. */
export interface RuleParts<
  MessageIds extends string,
  Kind extends FindingKind,
  FixIds extends FixKind = never,
> {
  readonly name: string;
  readonly meta: Partial<Pick<Rule['meta'], 'fixable'>> & {
    readonly docs: RuleDocs;
  };
  readonly messages: Readonly<Record<MessageIds, Wording>>;
  /** The kinds of fix that the rule offers. */
  readonly fixes?: readonly FixIds[];
  readonly kinds: readonly Kind[];
  readonly message: (finding: Finding<NoInfer<Kind>>) => Message<NoInfer<MessageIds>>;
  /** The changes that may resolve a finding, best first. The first that passes verification is offered. */
  readonly candidates?: (context: FixContext) => readonly Candidate<NoInfer<FixIds>>[];
}

/** An ESLint rule, with extra members through which the command line gets its findings and their texts. */
export type Rule = TSESLint.RuleModule<string, [], RuleDocs> & {
  readonly name: string;
  readonly kinds: readonly FindingKind[];
  /** The message of a finding of these kinds, with its words filled in. */
  readonly text: (finding: Finding) => string;
  /** What the help of that message asks for. */
  readonly remedies?: (finding: Finding) => readonly Remedy[];
  /** The error that this message names, if it names one. */
  readonly namedError?: (finding: Finding) => NamedError | undefined;
  /** What the report of a finding has offered. ESLint's messages do not carry the tiers. */
  readonly offerFor?: (finding: Finding) => Offer | undefined;
};

/**
 * Makes a rule. A file with no sign of a client is skipped; any other is analysed once, and the result is
 * shared by all rules.
 */
export function createRule<
  MessageIds extends string,
  Kind extends FindingKind,
  FixIds extends FixKind = never,
>({
  name,
  meta,
  messages,
  fixes = [],
  kinds,
  message,
  candidates,
}: RuleParts<MessageIds, Kind, FixIds>): Rule {
  const titles = Object.fromEntries(fixes.map((kind) => [kind, titleOf(kind)]));
  const templates: Record<string, string> = { ...templatesOf(messages), ...titles, remote: REMOTE };
  const ruleMessageOf = (finding: Finding): Message<MessageIds> => message(finding as Finding<Kind>);
  const messageOf = (finding: Finding): FullMessage =>
    fullMessageOf({ messages, choose: ruleMessageOf }, finding);
  const offered = new WeakMap<Finding, Offer>();
  // ESLintUtils.RuleCreator is not used, because it clones a rule's options for every file.
  return {
    name,
    meta: {
      type: 'problem',
      schema: [],
      ...meta,
      ...(candidates && { hasSuggestions: true }),
      messages: templates,
      docs: { ...meta.docs, url: documentationUrl(name) },
    },
    create(context) {
      if (isFileSkipped(context.sourceCode, context)) return {};
      // Tell the analysis that this rule is on, so that it can choose among the rules that see one mistake.
      switchOn(kinds, context.sourceCode, context);
      return {
        'Program:exit'() {
          const { sourceCode } = context;
          const analysis = analysisOf(sourceCode, context);
          const reported = reportedFindings(sourceCode, context);
          const findings = reported.filter(({ kind }) => kinds.some((taken) => taken === kind));
          if (!analysis || findings.length === 0) return;

          const file = { reported, analysis, sourceCode };
          const offers = candidates && offersFor(findings, candidates, file, context);
          for (const finding of findings) {
            const offer = offers?.get(finding);
            const described = finding.describedAs ?? finding;
            // `offerFor` may get this finding, or the one that its message describes (`describedAs`).
            if (offer) offered.set(finding, offer).set(described, offer);
            const { fix = null, suggest = [] } = offer ?? {};

            const loc = headOf(finding.node, sourceCode);
            const { messageId, data, ...texts } = messageOf(described);
            recordDiagnostic(sourceCode, {
              rule: name,
              start: loc.start,
              finding: described,
              ...texts,
              relativeTo: (folder) => messageOf(findingRelativeTo(folder, described)),
              inTimer: (folder) =>
                messageOf({ ...findingRelativeTo(folder, described), timerOverlap: 'ticks' }),
            });
            context.report({
              loc,
              messageId,
              data,
              fix,
              suggest: suggest.map(({ fix, description }) => ({
                messageId: description.messageId,
                data: titleData(description),
                fix,
              })),
            });
          }
        },
      };
    },
    kinds,
    namedError(finding) {
      const { messageId, about } = ruleMessageOf(finding);
      return placeholdersIn(joined(messages[messageId])).includes('error')
        ? exampleOf(finding, about)?.error
        : undefined;
    },
    offerFor: (finding) => offered.get(finding),
    text: (finding) => messageOf(finding.describedAs ?? finding).message,
    remedies: (finding) => remediesOf(messageOf(finding).help),
  };
}

/**
 * Where a node's head is: a loop, a handler or a function without its body, so that an editor does not
 * underline it all.
 */
export function headOf(
  node: TSESTree.Node,
  sourceCode: Readonly<TSESLint.SourceCode>,
): Readonly<TSESTree.SourceLocation> {
  if (!('body' in node) || node.body === null || typeof node.body !== 'object' || Array.isArray(node.body)) {
    return node.loc;
  }
  const last = sourceCode.getTokenBefore(node.body);
  return last && last.range[0] >= node.range[0] ? { start: node.loc.start, end: last.loc.end } : node.loc;
}

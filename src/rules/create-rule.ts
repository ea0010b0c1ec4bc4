import type { TSESLint, TSESTree } from '@typescript-eslint/utils';
import { analysisOf, isWithoutClient, reportedFindings, switchOn } from '../analysis/index.js';
import type { Finding } from '../analysis/result.js';
import type { FindingKind } from '../checks/finding-kind.js';
import { documentationUrl } from '../documentation-url.js';
import type { Candidate, FixContext } from '../fixes/candidate.js';
import { offersFor } from '../fixes/offers.js';
import { targetOf } from '../fixes/target.js';

/** What a rule says of itself in its documentation. */
export interface RuleDocs {
  readonly description: string;
  /** The first preset that switches the rule on: the rules of `recommended` are in `strict`, too. */
  readonly preset: 'recommended' | 'strict';
  /** The rule is a warning in `recommended`. In `strict` every rule is an error. */
  readonly warnsInRecommended?: true;
}

/** The message of a finding whose cause is in another file. */
const REMOTE = '{{message}} (cause: {{file}}:{{line}})';

const filledIn = (template: string, data: Readonly<Record<string, string>>): string =>
  template.replaceAll(/\{\{(\w+)\}\}/g, (_, word: string) => data[word] ?? '');

/** A finding in a rule's words. */
export interface Message<MessageIds extends string> {
  readonly messageId: MessageIds;
  readonly data: Readonly<Record<string, string>>;
}

/** A rule's own part: which findings it takes, and what it says of each. */
export interface RuleParts<MessageIds extends string> {
  readonly name: string;
  readonly meta: Omit<TSESLint.RuleMetaData<MessageIds, RuleDocs, readonly []>, 'docs'> & {
    readonly docs: RuleDocs;
  };
  readonly kinds: readonly FindingKind[];
  readonly message: (finding: Finding) => Message<MessageIds>;
  /** The changes that may resolve a finding, best first. A safe one becomes the autofix, the others suggestions. */
  readonly candidates?: (context: FixContext) => readonly Candidate<MessageIds>[];
}

/** A rule of this plugin, with what it takes of the analysis and what it says of it. */
export type Rule = TSESLint.RuleModule<string, readonly [], RuleDocs> & {
  readonly name: string;
  readonly kinds: readonly FindingKind[];
  /** The message of a finding of these kinds, with its words filled in. */
  readonly text: (finding: Finding) => string;
};

/**
 * Makes a rule. A file without a trace of a client is left at once; the analysis of any other is done once and shared by
 * all rules.
 */
export function createRule<MessageIds extends string>({
  name,
  meta,
  kinds,
  message,
  candidates,
}: RuleParts<MessageIds>): Rule {
  const ownText = (finding: Finding): string => {
    const { messageId, data } = message(finding);
    return filledIn(meta.messages[messageId], data);
  };
  const remoteData = (finding: Finding): Record<string, string> | undefined =>
    finding.remote && {
      message: ownText(finding),
      file: finding.remote.file,
      line: String(finding.remote.line),
    };
  // Not by ESLintUtils.RuleCreator, which clones a rule's options for every file: there are none.
  return {
    name,
    meta: {
      ...meta,
      messages: { ...meta.messages, remote: REMOTE },
      docs: { ...meta.docs, url: documentationUrl(name) },
    },
    create(context) {
      if (isWithoutClient(context.sourceCode, context)) return {};
      switchOn(kinds, context.sourceCode, context);
      return {
        'Program:exit'() {
          const { sourceCode } = context;
          const analysis = analysisOf(sourceCode, context);
          const reported = reportedFindings(sourceCode, context);
          const findings = reported.filter(({ kind }) => kinds.includes(kind));
          if (!analysis || findings.length === 0) return;
          const target = targetOf(context);
          // A finding has no fix if its cause is in another file, or if it stands in for that of a rule that is off.
          const candidatesFor = (finding: Finding): readonly Candidate<MessageIds>[] =>
            candidates && !finding.remote && analysis.findings.includes(finding)
              ? candidates({ finding, reported, analysis, sourceCode, target })
              : [];
          const offers = offersFor(
            new Map(findings.map((finding) => [finding, candidatesFor(finding)])),
            analysis,
            context,
          );
          for (const finding of findings) {
            const data = remoteData(finding);
            context.report({
              loc: headOf(finding.node, sourceCode),
              ...(data ? { messageId: 'remote', data } : message(finding)),
              ...offers.get(finding),
            });
          }
        },
      };
    },
    kinds,
    text: (finding: Finding) => {
      const data = remoteData(finding);
      return data ? filledIn(REMOTE, data) : ownText(finding);
    },
  };
}

/** Where a node's head is: a loop, a handler or a function without its body, so that an editor does not underline it all. */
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

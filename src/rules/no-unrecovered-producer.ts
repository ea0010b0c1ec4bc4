/*
 * The checks behind this rule, in src/analysis:
 *
 * - results/notes/kept-producers.ts
 * - checks/queries/ignored-statuses.ts
 */
import { isFileSkipped, reportedFindings, switchOn, unrecoveredProducersOf } from '../analysis/index.js';
import type { Finding } from '../analysis/result.js';
import { documentationUrl } from '../documentation-url.js';
import { headOf, type Rule } from './create-rule.js';
import { joined, recordDiagnostic, templatesOf, wordingWith } from './messages/diagnostics.js';
import { KEPT_PRODUCER_MESSAGES, messageIdOf } from './messages/kept-producers.js';

const name = 'no-unrecovered-producer';

/** Whether the help of a finding's rule asks for a new producer or an exit. */
const asksForRecovery = (finding: Finding, rules: readonly Rule[]): boolean =>
  rules
    .flatMap(({ kinds, remedies }) => (remedies && kinds.includes(finding.kind) ? remedies(finding) : []))
    .some((remedy) => remedy === 'recreate' || remedy === 'exit');

/** @param allRules - Their reports may already give this rule's advice. */
export const noUnrecoveredProducer = (allRules: () => readonly Rule[]): Rule => ({
  name,
  meta: {
    type: 'suggestion',
    docs: {
      description: 'disallow keeping a producer after a failed commit, unless a caller is seen to recover',
      preset: 'strict',
      warnsInStrict: true,
      url: documentationUrl(name),
    },
    schema: [],
    messages: templatesOf(KEPT_PRODUCER_MESSAGES),
  },
  create(context) {
    const { sourceCode } = context;
    if (isFileSkipped(sourceCode, context)) return {};
    switchOn([], sourceCode, context);
    return {
      'Program:exit'() {
        const findings = reportedFindings(sourceCode, context);
        const covered = findings.flatMap((finding) =>
          asksForRecovery(finding, allRules()) ? finding.commits() : [],
        );
        for (const kept of unrecoveredProducersOf(sourceCode, context, covered)) {
          const [loc, messageId, data] = [
            headOf(kept.node, sourceCode),
            messageIdOf(kept),
            { producer: kept.producer },
          ];
          const wording = wordingWith(KEPT_PRODUCER_MESSAGES[messageId], data);
          recordDiagnostic(sourceCode, {
            rule: name,
            start: loc.start,
            ...wording,
            message: joined(wording),
          });
          context.report({ loc, messageId, data });
        }
      },
    };
  },
  // It reports what could not be confirmed, and takes no findings.
  kinds: [],
  text: () => '',
});

/*
 * The checks behind this rule, in src/analysis:
 *
 * - results/runs/failures.ts
 * - results/notes/kept-producers.ts
 */
import { isFileSkipped, keptProducersOf, switchOn } from '../analysis/index.ts';
import type { Finding } from '../analysis/result.ts';
import { documentationUrl } from '../documentation-url.ts';
import { headOf, type Rule } from './create-rule.ts';
import {
  joined,
  recordDiagnostic,
  templatesOf,
  textsOf,
  wordingWith,
  type Wording,
} from './messages/diagnostics.ts';
import { KEPT_PRODUCER_MESSAGES, messageIdOf, placeholdersOf } from './messages/kept-producers.ts';

const name = 'no-unrecovered-producer';

/** A test of whether the help of a finding's rule asks for a new producer or an exit. */
export const asksForRecovery =
  (rules: readonly Rule[]) =>
  (finding: Finding): boolean =>
    finding.kind === 'swallowed' ||
    finding.kind === 'defunct-reuse' ||
    rules
      .flatMap(({ kinds, remedies }) => (remedies && kinds.includes(finding.kind) ? remedies(finding) : []))
      .some((remedy) => remedy === 'recreate' || remedy === 'exit');

/** @param allRules - Their reports may already give this rule's advice. */
export const noUnrecoveredProducer = (allRules: () => readonly Rule[]): Rule => ({
  name,
  meta: {
    type: 'suggestion',
    docs: {
      description: 'disallow keeping a producer after a failed transaction, unless a recovery is seen',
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
        for (const kept of keptProducersOf(sourceCode, context, asksForRecovery(allRules()))) {
          // Not all importers were analysed, and one of them may recover.
          if (kept.isSearchCut) continue;
          const loc = headOf(kept.node, sourceCode);
          const messageId = messageIdOf(kept);
          const textsFrom = (folder?: string): Wording & { readonly message: string } => {
            const wording = wordingWith(KEPT_PRODUCER_MESSAGES[messageId], placeholdersOf(kept, folder));
            return { ...wording, message: joined(wording) };
          };
          recordDiagnostic(sourceCode, {
            rule: name,
            start: loc.start,
            ...textsFrom(),
            relativeTo: textsFrom,
          });
          context.report({ loc, messageId, data: textsOf(placeholdersOf(kept)) });
        }
      },
    };
  },
  // It reports what could not be confirmed, and takes no findings.
  kinds: [],
  text: () => '',
});

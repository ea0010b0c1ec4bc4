/* Points a finding to the short program that shows its remedy. A message has no room for that, so `check` adds it to the help. */
import type { Finding } from '../analysis/result.js';

/** The rule whose page holds the publisher and the consumer. */
export const RECIPE_RULE = 'require-application-recoverable-path';

/** These clients initialise a producer in its first begin. Platformatic cannot abort an empty transaction. */
const FIRST_BEGIN: Partial<Record<Finding['client'], string>> = {
  kafkajs: 'begin and abort once',
  'kafkajs-like': 'begin and abort once',
  platformatic: 'begin and cancel once',
};

/** Whether the remedy is a queue, a new producer or a restart, which no fix writes. */
function needsRecipe({ kind, detail }: Finding): boolean {
  if (kind === 'concurrent') return ['requests', 'ticks', 'same-id'].includes(detail);
  if (kind === 'abort-after-commit') return detail !== 'done';
  if (kind === 'defunct-reuse') return detail !== 'factory';
  return ['swallowed', 'futile-retry', 'abort-loop'].includes(kind) || detail === 'redelivered';
}

export function recipeAdviceFor(finding: Finding): string | undefined {
  if (finding.hasRunner || !needsRecipe(finding)) return undefined;
  const page = `\`kafka-transactions rule ${RECIPE_RULE}\``;
  // A begin or an init outside the callback may still be the start-up of a consumer.
  const mayStartConsumer = finding.kind === 'swallowed' && ['init', 'begin'].includes(finding.operation);
  if (!finding.isInConsumer) return `See "${mayStartConsumer ? 'Recovery' : 'A publisher'}" in ${page}.`;
  const step = FIRST_BEGIN[finding.client] ?? 'initialise the producer';
  return `Before the consumer starts, ${step} to end the previous run's transaction. See "A consumer" in ${page}.`;
}

// The groups of the README's table of rules.

import type { RuleName } from '../../src/rules/index.ts';

interface RuleGroup {
  readonly title: string;
  readonly description: string;
  readonly names: readonly RuleName[];
}

/** The README lists the groups, and the rules of each group, in this order. */
const GROUPS: readonly RuleGroup[] = [
  {
    title: 'The three main rules',
    description: 'These report the [three mistakes](#three-mistakes) above.',
    names: [
      'no-transactional-send-retry',
      'no-abortable-handling-around-abort',
      'require-application-recoverable-path',
    ],
  },
  {
    title: 'Other mistakes after an error',
    description: 'These check the rest of what a handler does.',
    names: [
      'no-abort-after-commit',
      'no-blocked-publisher',
      'no-commit-after-failed-send',
      'no-dead-error-check',
      'no-defunct-producer-reuse',
      'no-futile-retry',
      'no-ignored-failure',
      'no-replay-after-commit',
      'no-unguarded-abort',
    ],
  },
  {
    title: 'Using the producer',
    description: "These check the producer's settings, and the order and form of its calls.",
    names: [
      'no-concurrent-transactions',
      'no-floating-transaction-call',
      'no-operation-outside-transaction',
      'no-outdated-runner',
      'no-parallel-sends',
      'require-transaction-end',
      'valid-operation-order',
      'valid-transaction-call',
      'valid-transactional-producer',
    ],
  },
  {
    title: 'Consumer offsets',
    description: "These apply to code that commits a consumer's offsets in a transaction.",
    names: [
      'no-consumer-auto-commit',
      'require-matching-offsets',
      'require-next-offset',
      'require-rewind-after-abort',
    ],
  },
  {
    title: 'What the analysis could not confirm',
    description: 'These mark code that may be correct, but that you need to check yourself.',
    names: ['no-unrecovered-producer', 'no-unchecked-transaction', 'require-complete-analysis'],
  },
];

/** Splits the plugin's rules into the README's groups. Throws unless each rule is in exactly one group. */
export function splitIntoGroups<Entry extends readonly [name: string, rule: unknown]>(
  rules: readonly Entry[],
): { title: string; description: string; rules: Entry[] }[] {
  const listed: readonly string[] = GROUPS.flatMap(({ names }) => names);
  for (const [name] of rules) {
    if (listed.filter((listedName) => listedName === name).length !== 1) {
      throw new Error(`List the rule ${name} in exactly one group of scripts/docs/rule-groups.ts.`);
    }
  }
  return GROUPS.map(({ title, description, names }) => ({
    title,
    description,
    rules: names.flatMap((name) => rules.filter(([ruleName]) => ruleName === name)),
  }));
}

/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/blocked/blocked-publisher.ts
 */
import { createRule } from './create-rule.ts';

export const noBlockedPublisher = createRule({
  name: 'no-blocked-publisher',
  meta: {
    docs: {
      description: 'disallow a queue, flag or cached promise that one failure leaves blocked',
      preset: 'recommended',
      warnsInRecommended: true,
    },
  },
  messages: {
    flag: {
      problem:
        'After an error from {{call}}, `{{name}}` is not reset, so no later call begins a transaction.',
      help: 'Reset it in a `finally`, and let the error propagate as before. If the failed records were removed from a buffer, as by `splice()`, put them back at its front in a `catch` (readers must skip duplicates).',
    },
    queue: {
      problem:
        'After an error from {{call}}, the queue `{{name}}` keeps the rejected promise, so no later call begins a transaction.',
      help: "Keep the task's promise in a variable `result`, store `result.catch(() => {})` in the queue, and end with `return result`, or callers take a failure for a success. They must not move past the failed records.",
    },
    cache: {
      problem:
        'After an error from {{call}}, `{{name}}` keeps the rejected promise, so no later call begins a transaction.',
      help: 'Await it inside a `try` whose `catch` clears `{{name}}` and rethrows, so that the next call connects again.',
    },
  },
  kinds: ['blocked'],
  message: ({ detail }) => ({ messageId: detail }),
});

import { surfaced } from '../fixes/rules/require-application-recoverable-path.js';
import { createRule } from './create-rule.js';
import { WHOLE_HANDLER_MESSAGES } from './whole-handler-messages.js';

export const requireApplicationRecoverablePath = createRule({
  name: 'require-application-recoverable-path',
  meta: {
    docs: {
      description:
        'require application-recoverable errors to be rethrown, or the producer to be closed or recreated',
      preset: 'recommended',
    },
    fixable: 'code',
    messages: {
      swallowed:
        'This handler swallows application-recoverable errors from {{call}}, which leave the producer unusable. Recreate the producer and rethrow, or exit.',
      rethrow: 'Rethrow `{{name}}`.{{remaining}}',
      removeCatch: 'Remove the handler so that the error propagates.{{remaining}}',
      ...WHOLE_HANDLER_MESSAGES,
      exitCode: 'Set a non-zero exit code.',
      callBack: 'Pass `{{name}}` to the callback.{{remaining}}',
    },
  },
  kinds: ['swallowed'],
  message: () => ({ messageId: 'swallowed' }),
  candidates: surfaced,
});

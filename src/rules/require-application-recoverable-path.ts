import { surfaced } from '../fixes/rules/require-application-recoverable-path.js';
import { listedErrorsOf } from '../support/syntax/listed-errors.js';
import { SKIPPED_RECOVERY } from '../taxonomy/index.js';
import { createRule } from './create-rule.js';
import { WHOLE_HANDLER_MESSAGES } from './whole-handler-messages.js';
import { restartAdvice } from './wording.js';

const [CATEGORY] = SKIPPED_RECOVERY.categories;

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
      swallowed: `This handler swallows ${CATEGORY} errors from {{call}}, which leave the producer unusable. {{advice}}`,
      noDefault:
        'This handler lists errors and has no default, so unknown errors from {{call}} skip the recovery. {{advice}}',
      skipped:
        'This handler recovers only from the errors that it lists, so an unknown error from {{call}} leaves an unusable producer in use. {{Recover}} by default.',
      makeDefault: `Use the branch for ${CATEGORY} errors as the default.{{remaining}}`,
      rethrow: 'Rethrow `{{name}}`.{{remaining}}',
      removeCatch: 'Remove the handler so that the error propagates.{{remaining}}',
      ...WHOLE_HANDLER_MESSAGES,
      exitCode: 'Set a non-zero exit code.{{remaining}}',
    },
  },
  kinds: ['swallowed'],
  message(finding) {
    const { detail, node, rows, isInConsumer, recreatesProducer } = finding;
    if (detail === 'skipped') return { messageId: 'skipped' };
    const isSkipped = detail === 'listed' && rows.has('unknown') && listedErrorsOf(node).lacksDefault;
    const usual = `${isSkipped ? 'For those, recreate' : 'Recreate'} the producer and rethrow${recreatesProducer ? '' : ', or exit'}.`;
    return {
      messageId: isSkipped ? 'noDefault' : 'swallowed',
      data: { advice: isInConsumer ? restartAdvice(finding) : usual },
    };
  },
  candidates: surfaced,
});

/**
 * The suggestions that both reports of a handler offer, if it aborts after a commit and swallows the error.
 * The first report also has them alone.
 */
export const WHOLE_HANDLER_MESSAGES = {
  checkActiveAndRethrow: 'Abort only if `{{test}}`, and rethrow `{{name}}`.{{remaining}}',
  resumeAndRethrow:
    'Commit again after a timeout, do not abort a commit that has timed out, and rethrow `{{name}}`.{{remaining}}',
};

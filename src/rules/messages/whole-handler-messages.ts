/**
 * The descriptions of the fixes that repair two mistakes of one handler at once: an abort after a commit, and
 * a swallowed error. Both rules offer them.
 */
export const WHOLE_HANDLER_MESSAGES = {
  checkActiveAndRethrow: 'Abort only if `{{test}}`, and rethrow `{{name}}`.{{remaining}}',
  resumeAndRethrow:
    'Commit again after a timeout, do not abort a commit that has timed out, and rethrow `{{name}}`.{{remaining}}',
};

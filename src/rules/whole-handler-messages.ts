/** The suggestions that both reports of a handler offer, if it aborts after a commit and swallows the error. The first report also has them alone. */
export const WHOLE_HANDLER_MESSAGES = {
  mendHandler: 'Abort only if `{{test}}`, and rethrow `{{name}}`.{{remaining}}',
  resumeAndRethrow:
    'Repeat a commit that times out, abort only a commit that is refused, and rethrow `{{name}}`.{{remaining}}',
};

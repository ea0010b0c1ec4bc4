/**
 * A mistake in the user's configuration. ESLint prints the stack of what a rule throws, so the stack is only
 * the message.
 */
export class ConfigurationError extends Error {
  constructor(message: string) {
    super(message);
    this.stack = message;
  }
}

/** A mistake in the arguments or the input files. The message is shown to the user without a stack trace. */
export class UsageError extends Error {}

/** The message of something that was thrown. */
export const reasonOf = (error: unknown): string =>
  error instanceof Error ? error.message.trim() : String(error);

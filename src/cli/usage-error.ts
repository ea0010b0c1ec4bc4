/** A mistake in the arguments or the input files. The message is shown to the user without a stack trace. */
export class UsageError extends Error {}

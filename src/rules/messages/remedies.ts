/*
 * What a help text asks the user to do. Each phrase carries its remedy into the sentences that use it, so
 * `check` can choose a recipe and fill its JSON fields without reading the text:
 *
 *   advice`Abort, and ${EXIT}.`  // { text: 'Abort, and call `process.exit(1)`.', remedies: ['exit'] }
 */

/** The changes that a help text can ask for. Recipes show all but `commit` and `resend`. */
export type Remedy =
  /** Replace the producer. */
  | 'recreate'
  /** End the process, so that a supervisor restarts it. */
  | 'exit'
  /** Let the transactions of a producer wait for each other. */
  | 'queue'
  /** End a timer's whole run before the next one reads its input. */
  | 'one-run-at-a-time'
  /** Start a consumer at its committed offsets. */
  | 'resume'
  /** Repeat the whole transaction, a limited number of times. */
  | 'retry'
  /** Commit the transaction, or repeat its commit. That loses records after a failed send. */
  | 'commit'
  /** Send the records again after the reported error. That can duplicate them after a failed commit. */
  | 'resend';

/** A part of a help text. A plain string asks for none of the remedies. */
export type Advice = string | { readonly text: string; readonly remedies: readonly Remedy[] };

export const adviceText = (part: Advice): string => (typeof part === 'string' ? part : part.text);

export const remediesOf = (part: Advice): readonly Remedy[] =>
  typeof part === 'string' ? [] : part.remedies;

export const askingFor = (remedy: Remedy, part: Advice): Advice => ({
  text: adviceText(part),
  remedies: [remedy, ...remediesOf(part)],
});

/** A template tag that keeps the remedies of its parts. */
export const advice = (strings: TemplateStringsArray, ...parts: readonly Advice[]): Advice => ({
  text: String.raw({ raw: strings }, ...parts.map(adviceText)),
  remedies: parts.flatMap(remediesOf),
});

export function capitalised(part: Advice): Advice {
  const text = adviceText(part);
  return { text: text.charAt(0).toUpperCase() + text.slice(1), remedies: remediesOf(part) };
}

export const NEW_PRODUCER = askingFor('recreate', 'a new producer');
/** It names the call, because readers of "exit with a failure" only set `process.exitCode`. */
export const EXIT = askingFor('exit', 'call `process.exit(1)`');

/** Marks advice to repeat the whole transaction after the reported error. */
export const askingForResend = (part: Advice): Advice => askingFor('retry', askingFor('resend', part));

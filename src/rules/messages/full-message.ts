/* Fills a rule's template with the words for a finding, and keeps the result short enough for one line. */
import type { Finding } from '../../analysis/result.ts';
import type { Category } from '../../taxonomy/index.ts';
import { filledIn, joined, textsOf, wordingWith, type Wording } from './diagnostics.ts';
import { withFileNamesOnly } from './relative-places.ts';
import type { Advice } from './remedies.ts';
import { exampleOf, wordsOf } from './wording.ts';

/** An editor or a CI log shows a message as one line. */
export const MAX_MESSAGE_LENGTH = 400;

/** The message of a finding whose cause is in another file. */
export const REMOTE = '{{message}} (cause: {{file}}:{{line}})';

/** A finding in a rule's words. */
export interface Message<MessageIds extends string> {
  readonly messageId: MessageIds;
  /** The categories from which `{{error}}` takes its example, if the finding has such an error. */
  readonly about?: readonly Category[] | undefined;
  /** Placeholders beside those of {@link wordsOf}, or in their place. */
  readonly data?: Readonly<Record<string, Advice>>;
}

/** A finding's texts, and the id and data from which ESLint builds `message`. */
export interface FullMessage extends Wording {
  readonly message: string;
  readonly messageId: string;
  readonly data: Readonly<Record<string, string>>;
}

/** A rule's templates, and its choice among them. */
export interface MessageSource<MessageIds extends string> {
  readonly messages: Readonly<Record<MessageIds, Wording>>;
  readonly choose: (finding: Finding) => Message<MessageIds>;
}

function worded<MessageIds extends string>(
  { messages, choose }: MessageSource<MessageIds>,
  finding: Finding,
  shorterWords: Readonly<Record<string, string>> = {},
): FullMessage {
  const { messageId, about, data: ruleWords } = choose(finding);
  const words = { ...wordsOf(finding, about), ...ruleWords, ...shorterWords };
  const wording = wordingWith(messages[messageId], words);
  if (!finding.remote) return { ...wording, message: joined(wording), messageId, data: textsOf(words) };

  const remote = { message: joined(wording), file: finding.remote.file, line: String(finding.remote.line) };
  return { ...wording, message: filledIn(REMOTE, remote), messageId: 'remote', data: remote };
}

const fits = ({ message }: FullMessage): boolean => message.length <= MAX_MESSAGE_LENGTH;

/** A message that is too long loses details of its problem, and never a step of its help. */
export function fullMessageOf<MessageIds extends string>(
  source: MessageSource<MessageIds>,
  finding: Finding,
): FullMessage {
  const whole = worded(source, finding);
  if (fits(whole)) return whole;

  const withoutFolders = withFileNamesOnly(finding);
  const shorter = worded(source, withoutFolders);
  if (fits(shorter)) return shorter;

  // "a producer-retriable error such as ERR__TIMED_OUT from `send()` (bus.ts:8)" becomes
  // "ERR__TIMED_OUT from `send()`".
  const error = exampleOf(finding, source.choose(finding).about)?.error?.name ?? 'an error';
  const withoutLine = worded(source, withoutFolders, { error, call: wordsOf(finding).method });
  if (fits(withoutLine)) return withoutLine;

  // "`commitTransaction()`" becomes "the commit".
  return worded(source, withoutFolders, { error, call: `the ${finding.operation}` });
}

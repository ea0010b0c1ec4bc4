/* The phrases that fill the placeholders of the rules' messages. */
import { AST_NODE_TYPES as T } from '@typescript-eslint/utils';
import type { Finding } from '../analysis/result.js';
import { methodsOf, profileOf } from '../clients/index.js';
import { lastNameOf } from '../syntax/static-name.js';
import { categoryOf, type Category, type RowId } from '../taxonomy/index.js';
import { errorSpellingOf } from './error-spelling.js';

/** The errors that most readers have met. A message names the first that applies. */
const FAMILIAR: readonly RowId[] = [
  'TimeoutException',
  'ProducerFencedException',
  'InvalidProducerEpochException',
  'TransactionAbortableException',
];

/**
 * Names a category, and one of its errors if the client has a name for it: "a producer-retriable error such as ERR__TIMED_OUT".
 *
 * @param about - The category to prefer.
 */
export function errorPhrase(
  { rows, client, operation }: Pick<Finding, 'rows' | 'client' | 'operation'>,
  about?: Category,
): string {
  const errors = [...FAMILIAR.filter((row) => rows.has(row)), ...rows].map((row) => ({
    category: categoryOf(row, operation),
    name: row === 'unknown' ? undefined : errorSpellingOf(row, client, operation)?.name,
  }));
  const named = errors.filter(({ name }) => name !== undefined);
  const choices = named.length > 0 ? named : errors;
  const { category, name } = choices.find((error) => error.category === about) ?? choices[0] ?? {};
  if (category === undefined) return 'an error';
  const phrase = `${/^[aeiou]/.test(category) ? 'an' : 'a'} ${category} error`;
  return name === undefined ? phrase : `${phrase} such as ${name}`;
}

/** The client's method for an operation: the one that is called, or its first if the call goes through a helper. */
function methodOf({ client, operation, call }: Finding): string {
  const names = methodsOf(client, operation).map(({ name }) => name);
  const called = call.type === T.CallExpression ? lastNameOf(call.callee) : undefined;
  return names.find((name) => name === called) ?? names[0] ?? operation;
}

/** The placeholders that all messages can use, besides those of {@link Finding.quoted}. */
export interface Words extends Record<string, string> {
  /** The method whose error or promise the finding is about: "`send()`". */
  readonly method: string;
  /** The same with its line: "`send()` (line 11)". */
  readonly call: string;
  /** See {@link errorPhrase}. */
  readonly error: string;
  /** The client, as the first word of a sentence. */
  readonly client: string;
  /** The line of {@link Finding.related}. */
  readonly line: string;
}

/**
 * The placeholders of a finding's message.
 *
 * @param about - The category of errors that the message is about.
 */
export function wordsOf(finding: Finding, about?: Category): Words {
  const method = `\`${methodOf(finding)}()\``;
  const { label } = profileOf(finding.client);
  return {
    ...finding.quoted,
    method,
    call: `${method} (line ${finding.call.loc.start.line})`,
    error: errorPhrase(finding, about),
    // A package name keeps its case; a description is capitalised.
    client: /^(?:an?|the|this) /.test(label) ? label.charAt(0).toUpperCase() + label.slice(1) : label,
    line: String((finding.related ?? finding.call).loc.start.line),
  };
}

/*
 * ESLint gets each message as one text. The command line shows its parts separately, so the rules record them
 * here as they report.
 */
import type { TSESTree } from '@typescript-eslint/utils';
import type { Finding } from '../../analysis/result.ts';
import { adviceText, remediesOf, type Advice } from './remedies.ts';

/** A message, or a template for one with `{{placeholders}}`. */
export interface Wording {
  /** What is wrong. */
  readonly problem: string;
  /** What to do about it. It must lose and duplicate no record if it is followed word for word. */
  readonly help: Advice;
}

export interface Diagnostic extends Wording {
  readonly rule: string;
  readonly start: TSESTree.Position;
  /** The text that ESLint reports. */
  readonly message: string;
  readonly finding?: Finding;
  /** The same texts, with the paths of other files relative to a folder. */
  readonly relativeTo?: (folder: string) => Wording & { readonly message: string };
  /** The same, for a transaction that turns out to be run by a timer in another file. */
  readonly inTimer?: (folder: string) => Wording & { readonly message: string };
}

type Data = Readonly<Record<string, Advice | undefined>>;

const PLACEHOLDER = /\{\{(\w+)\}\}/g;

export const filledIn = (template: string, data: Data = {}): string =>
  template.replaceAll(PLACEHOLDER, (_, word: string) => adviceText(data[word] ?? ''));

/** The placeholders as ESLint takes them. */
export const textsOf = (data: Data): Record<string, string> =>
  Object.fromEntries(Object.entries(data).map(([word, part = '']) => [word, adviceText(part)]));

export const placeholdersIn = (template: string): string[] =>
  Array.from(template.matchAll(PLACEHOLDER), ([, word = '']) => word);

/** Fills in a template. Its help also asks for the remedies of the placeholders that it uses. */
export function wordingWith({ problem, help }: Wording, data: Data): Wording {
  const parts = placeholdersIn(adviceText(help)).map((word) => data[word] ?? '');
  return {
    problem: filledIn(problem, data),
    help: { text: filledIn(adviceText(help), data), remedies: [help, ...parts].flatMap(remediesOf) },
  };
}

export const joined = ({ problem, help }: Wording): string => `${problem} ${adviceText(help)}`;

/** The messages as ESLint's `meta.messages`. */
export const templatesOf = (messages: Readonly<Record<string, Wording>>): Record<string, string> =>
  Object.fromEntries(Object.entries(messages).map(([id, wording]) => [id, joined(wording)]));

const recorded = new WeakMap<object, Map<string, Diagnostic>>();

type Identity = Pick<Diagnostic, 'rule' | 'start' | 'message'>;

const diagnosticKeyOf = ({ rule, start, message }: Identity): string =>
  `${rule} ${start.line}:${start.column} ${message}`;

export function recordDiagnostic(sourceCode: object, diagnostic: Diagnostic): void {
  recorded.getOrInsert(sourceCode, new Map()).set(diagnosticKeyOf(diagnostic), diagnostic);
}

/**
 * What a rule has recorded for one of ESLint's messages. Undefined for a message of ESLint itself, as about
 * an invalid comment.
 */
export const diagnosticOf = (sourceCode: object, identity: Identity): Diagnostic | undefined =>
  recorded.get(sourceCode)?.get(diagnosticKeyOf(identity));

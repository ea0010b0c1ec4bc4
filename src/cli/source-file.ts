/*
 * Reads one file for a command. `readSourceFile` gives its text and configuration, and `parseSourceFile` what
 * the analysis takes: `analysisOf(sourceCode, context)`. Each gives a `ReadFailure` instead if it cannot.
 */
import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { dirname, extname } from 'node:path';
import type { TSESLint } from '@typescript-eslint/utils';
import type { Linter, Rule } from 'eslint';
import { SKIP_REASONS, type SkipReason } from '../analysis/selection/plan.ts';
import { generatedKindOf, showsTransaction, type GeneratedKind } from '../analysis/project/generated-code.ts';
import { isTestFile } from '../analysis/project/test-files.ts';
import { skipReasonOf, usesTypes, type FileContext } from '../analysis/index.ts';
import { ConfigurationError } from '../configuration-error.ts';
import { isInside } from '../analysis/project/file-system.ts';
import { typescriptParser } from '../analysis/project/typescript-parser.ts';
import { relativePath } from '../support/relative-path.ts';
import { withoutTypes, type Configuration, type FileConfig } from './configuration.ts';
import { reasonOf, UsageError } from './usage-error.ts';
import { idOfRule, isOwnId, nameInId } from './rule-ids.ts';

export interface SourceFile {
  readonly path: string;
  /** Relative to the working directory, with forward slashes. */
  readonly name: string;
  /** With its byte order mark, if it has one. */
  readonly text: string;
  /** Whether writing the text gives the same bytes again. */
  readonly isUtf8: boolean;
  readonly config: FileConfig;
  readonly configuration: Configuration;
}

/** Why a file was not read. */
export interface ReadFailure {
  /** `crashed`: a parser or a rule threw. */
  readonly failure: 'unreadable' | 'syntax' | 'crashed';
  /** A line for the user. It starts with the file's name. */
  readonly message: string;
  readonly line?: number | undefined;
}

/** A file that is left out on purpose. */
export interface SkippedFile {
  /** `ignored`: by the ESLint configuration. */
  readonly kind: 'ignored' | 'compiled' | GeneratedKind;
  readonly file: string;
  readonly message: string;
  /** It is skipped only for its size, and its text shows a transaction. */
  readonly hasTransaction?: true;
}

export interface ParsedFile {
  readonly sourceCode: Readonly<TSESLint.SourceCode>;
  readonly context: FileContext;
}

/** Some rules of one plugin, to be run under the file's namespace. */
export interface RuleSet {
  readonly rules: Readonly<Record<string, Rule.RuleModule>>;
  /** By the name of a rule, without a namespace. */
  readonly severities: Readonly<Record<string, Linter.RuleSeverity>>;
  /** Whether to apply the autofixes of a rule. */
  readonly fixes?: (rule: string) => boolean;
}

/** With `fixes`, everything here is about the fixed text. */
export interface LintedFile extends ParsedFile {
  readonly messages: readonly Linter.LintMessage[];
  /** The messages that comments turn off. */
  readonly suppressed: readonly Linter.LintMessage[];
  /** The new text, if a fix has changed it. */
  readonly output: string | undefined;
}

/** The namespace and name of the rule that captures the parsed file. */
const CAPTURE = 'kafka-transactions-capture';

/** The encodings other than UTF-8, by their byte order marks. */
const ENCODINGS: Readonly<Partial<Record<string, string>>> = { fffe: 'utf-16le', feff: 'utf-16be' };

function decoded(bytes: Buffer): string {
  const encoding = ENCODINGS[bytes.subarray(0, 2).toString('hex')];
  return encoding ? new TextDecoder(encoding).decode(bytes) : bytes.toString();
}

export const skippedFile = (name: string, kind: 'compiled' | GeneratedKind): SkippedFile => ({
  kind,
  file: name,
  message: `The file is not analysed, because ${SKIP_REASONS[kind]}.`,
});

/**
 * @param isWanted - The user has asked for the file. See {@link Configuration.configOf}.
 * @throws UsageError if the ESLint configuration is wrong.
 */
export async function readSourceFile(
  path: string,
  configuration: Configuration,
  isWanted = false,
): Promise<SourceFile | SkippedFile | ReadFailure> {
  const name = relativePath(path, configuration.cwd);
  const config = await configuration.configOf(path, isWanted);
  const ignored = configuration.needsRules
    ? "The ESLint configuration turns on none of the plugin's rules for the file."
    : 'The file is ignored by the ESLint configuration.';
  if (!config) return { kind: 'ignored', file: name, message: ignored };
  try {
    const bytes = readFileSync(path);
    const text = decoded(bytes);
    const kind = generatedKindOf(text);
    if (!kind) return { path, name, text, isUtf8: isUtf8(bytes), config, configuration };

    const hasTransaction =
      kind === 'too-large' && showsTransaction(text) && !isTestFile(path, text, configuration.cwd);
    return { ...skippedFile(name, kind), ...(hasTransaction && { hasTransaction }) };
  } catch (error) {
    return { failure: 'unreadable', message: `${name}: Cannot read the file: ${reasonOf(error)}` };
  }
}

/** The context in which the analysis sees a file. ESLint lints only what is below its working directory. */
export const contextOf = ({ path, config, configuration: { cwd } }: SourceFile): FileContext => ({
  filename: path,
  cwd: isInside(cwd, path) ? cwd : dirname(path),
  settings: config.settings,
  languageOptions: config.languageOptions,
});

/** Why a file need not be parsed. Without types, `skipReasonOf` reads only the text, so the cast is safe. */
export function reasonNotToParse(file: SourceFile): SkipReason | undefined {
  const context = contextOf(file);
  return usesTypes(context)
    ? undefined
    : skipReasonOf({ text: file.text } as LintedFile['sourceCode'], context);
}

function lintWith(
  languageOptions: Linter.LanguageOptions,
  file: SourceFile,
  { rules, severities, fixes }: RuleSet,
): LintedFile | ReadFailure {
  const { ruleIds, settings, noInlineConfig } = file.config;
  const idOf = (name: string): string => idOfRule(ruleIds, name, (id) => file.text.includes(id));
  let parsed: ParsedFile | undefined;
  const capture: Rule.RuleModule = {
    create(context) {
      // ESLint and typescript-eslint declare the same object with different types.
      parsed = { sourceCode: context.sourceCode as unknown as TSESLint.SourceCode, context };
      return {};
    },
  };
  const config: Linter.Config = {
    files: [`**/*${extname(file.path)}`],
    languageOptions,
    settings,
    linterOptions: { noInlineConfig, reportUnusedDisableDirectives: 'off' },
    plugins: {
      ...Object.fromEntries(ruleIds.prefixes.map((prefix) => [prefix, { rules }])),
      [CAPTURE]: { rules: { [CAPTURE]: capture } },
    },
    rules: {
      ...Object.fromEntries(Object.entries(severities).map(([name, severity]) => [idOf(name), severity])),
      [`${CAPTURE}/${CAPTURE}`]: 'error',
    },
  };
  // Comments can name the rules of other plugins, and turn on those of ESLint. Neither their messages nor
  // their fixes are wanted.
  const isOwn = ({ ruleId }: Pick<Linter.LintMessage, 'ruleId'>): boolean => isOwnId(ruleIds, ruleId);
  const isFixed = (message: Linter.LintMessage): boolean =>
    isOwn(message) && fixes?.(nameInId(message.ruleId)) === true;
  const linter = new file.configuration.Linter({ configType: 'flat', cwd: contextOf(file).cwd });
  const { messages, fixed, output } = linter.verifyAndFix(
    file.text,
    // By default, ESLint would skip a file in node_modules even if the user names it.
    [{ ignores: ['!**/node_modules/'] }, config],
    // ESLint's declarations lack the predicate that its `fix` option takes.
    { filename: file.path, fix: (fixes !== undefined && isFixed) as boolean },
  );
  const fatal = messages.find(({ fatal, message }) => fatal && message.startsWith('Parsing error'));
  if (fatal ?? !parsed) {
    const { line, column, message = 'The file does not parse.' } = fatal ?? messages[0] ?? {};
    const place = [file.name, line, column].filter((part) => part !== undefined).join(':');
    return { failure: 'syntax', message: `${place} ${message}`, line };
  }
  const { getSuppressedMessages } = linter as unknown as {
    getSuppressedMessages: () => Linter.LintMessage[];
  };
  return {
    ...parsed,
    messages: messages.filter(isOwn),
    suppressed: getSuppressedMessages.call(linter).filter(isOwn),
    output: fixed ? output : undefined,
  };
}

const FLOW_ADVICE = 'Flow needs a parser of its own: pass an ESLint configuration that has one with --config';

const isFlow = ({ text }: SourceFile): boolean => /^[/* \t]+@(?:no)?flow\b/m.test(text);

/** Parses a file and runs rules on it. Nothing is written. */
export function lintSourceFile(file: SourceFile, ruleSet: RuleSet): LintedFile | ReadFailure {
  const { languageOptions } = file.config;
  try {
    const first = lintWith(languageOptions, file, ruleSet);
    if (!('failure' in first)) return first;
    // Try a second parser for JavaScript, or if the configuration was not asked for: the project's parser may
    // refuse a file that `check` reads, such as one that its tsconfig leaves out.
    if (!/\.[cm]?jsx?$/.test(file.path) && !file.configuration.isOptional) return first;
    // TypeScript's parser also takes JavaScript that is not a standard module: sloppy scripts, decorators and
    // type annotations.
    const second = lintWith(
      { parser: typescriptParser },
      { ...file, config: withoutTypes(file.config) },
      ruleSet,
    );
    if (!('failure' in second)) return second;
    // The parser that gets further is the one that knows the file's dialect.
    const failure = (second.line ?? 0) > (first.line ?? 0) ? second : first;
    return isFlow(file) ? { ...failure, message: `${failure.message} (${FLOW_ADVICE})` } : failure;
  } catch (error) {
    return crashOf(file, error);
  }
}

export const parseSourceFile = (file: SourceFile): ParsedFile | ReadFailure =>
  lintSourceFile(file, { rules: {}, severities: {} });

/**
 * The failure for an error that was thrown while a file was parsed or analysed.
 *
 * @throws UsageError if the cause is in the configuration, so that it would recur for every file.
 */
export function crashOf({ name }: SourceFile, error: unknown): ReadFailure {
  // ESLint adds lines of its own to the message.
  const [reason = ''] = reasonOf(error).split('\n');
  if (error instanceof ConfigurationError) throw new UsageError(`${name}: ${reason}`, { cause: error });
  return { failure: 'crashed', message: `${name}: The analysis failed: ${reason}` };
}

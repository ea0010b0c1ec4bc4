/* Parses the text that a fix would produce, so that it can be analysed. */
import { extname } from 'node:path';
import type { TSESLint } from '@typescript-eslint/utils';
import { linterClasses } from '../../analysis/project/linter.ts';
import { typescriptParser } from '../../analysis/project/typescript-parser.ts';
import type { Context, Source } from '../candidate.ts';

/** Parser options that refer to a project on disk. A changed text belongs to none. */
const PROJECT_OPTIONS = [
  'project',
  'projectService',
  'program',
  'programs',
  'EXPERIMENTAL_useProjectService',
];

/** Switches off work of typescript-eslint's parser that an analysis without types does not need. */
const WITHOUT_TYPES = { lib: [], jsDocParsingMode: 'none' as const, preserveNodeMaps: false };

let linter: TSESLint.Linter | undefined;

/**
 * Parses a changed text with the parser and options of its file.
 *
 * @returns Undefined if it does not parse, or if the linter's parser cannot be called.
 */
export function reparsed(text: string, context: Context): Source | undefined {
  const extension = extname(context.filename) || '.js';
  const { parserOptions = {}, ecmaVersion, sourceType, globals } = context.languageOptions as Options;
  const parser = parserFor(extension, context);
  const given = Object.entries({ parser, ecmaVersion, sourceType, globals }).filter(([, value]) => value);
  const options = Object.entries(parserOptions).filter(([key]) => !PROJECT_OPTIONS.includes(key));
  const config = {
    files: [`**/*${extension}`],
    languageOptions: {
      ...Object.fromEntries(given),
      parserOptions: { ...Object.fromEntries(options), ...WITHOUT_TYPES },
    },
    linterOptions: { noInlineConfig: true },
  };
  try {
    // Loaded lazily: most runs verify no fix. ESLint and typescript-eslint declare the same classes with
    // different types.
    linter ??= new (linterClasses() as unknown as typeof TSESLint).Linter({ configType: 'flat' });
    const messages = linter.verify(text, [config], { filename: `changed${extension}` });
    return messages.some(({ fatal }) => fatal) ? undefined : linter.getSourceCode();
  } catch {
    return undefined;
  }
}

type Options = Partial<TSESLint.FlatConfig.LanguageOptions>;
type Parser = NonNullable<Options['parser']>;

/** Whether the file was parsed by oxlint, whose parser throws when a rule calls it. */
export const hasPrivateParser = ({ languageOptions }: Context): boolean =>
  (languageOptions as { readonly parser?: { readonly name?: unknown } }).parser?.name === 'oxlint';

/** The file's parser or, under oxlint, the usual one for its extension. Undefined means ESLint's default. */
function parserFor(extension: string, context: Context): Parser | undefined {
  if (!hasPrivateParser(context)) return (context.languageOptions as Options).parser;
  return /^\.[cm]?tsx?$/.test(extension) ? typescriptParser : undefined;
}

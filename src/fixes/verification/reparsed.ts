import { extname } from 'node:path';
import type { TSESLint } from '@typescript-eslint/utils';
import { linterClasses } from '../../analysis/project/linter.js';
import { typescriptParser } from '../../analysis/project/typescript-parser.js';
import { childrenOf, walk } from '../../support/syntax/walk.js';
import type { Context, Source } from '../candidate.js';

/** Parser options that refer to a project on disk. A changed text belongs to none. */
const PROJECT_OPTIONS = [
  'project',
  'projectService',
  'program',
  'programs',
  'EXPERIMENTAL_useProjectService',
];

/** Switches off work of typescript-eslint's parser that an analysis without types does not need. */
const WITHOUT_TYPES = { lib: [], jsDocParsingMode: 'none', preserveNodeMaps: false };

const NAME = 'changed';

/** Loaded lazily: most runs verify no fix. ESLint and typescript-eslint declare the same classes with different types. */
const eslint = (): typeof TSESLint => linterClasses() as unknown as typeof TSESLint;

let linter: TSESLint.Linter | undefined;

/**
 * Parses a changed text with the parser and options of its file.
 *
 * @returns Undefined if it does not parse, or if the linter's parser cannot be called.
 */
export function reparsed(text: string, context: Context): Source | undefined {
  try {
    const extension = extname(context.filename) || '.js';
    const options = context.languageOptions as Options;
    const parser = parserFor(extension, context);
    return (
      parseDirectly(parser, text, extension, options) ?? parseWithLinter(parser, text, extension, options)
    );
  } catch {
    return undefined;
  }
}

/**
 * Calls a parser that also computes scopes, which skips ESLint's code path analysis. Undefined for a parser that leaves scopes
 * to ESLint.
 *
 * @throws The parser's syntax error.
 */
function parseDirectly(
  parser: Parser | undefined,
  text: string,
  extension: string,
  { parserOptions, ecmaVersion, sourceType }: Options,
): Source | undefined {
  if (!parser || !('parseForESLint' in parser)) return undefined;
  const { ast, scopeManager, visitorKeys, services } = parser.parseForESLint(text.replace(/^#!/, '//'), {
    ...without(parserOptions ?? {}, PROJECT_OPTIONS),
    loc: true,
    range: true,
    tokens: true,
    comment: true,
    filePath: `${NAME}${extension}`,
    ...WITHOUT_TYPES,
    ...(ecmaVersion === undefined ? {} : { ecmaVersion }),
    ...(sourceType === undefined ? {} : { sourceType }),
  });
  if (!scopeManager || !visitorKeys) return undefined;
  const source = new (eslint().SourceCode)({
    text,
    ast: ast as TSESLint.SourceCode.Program,
    scopeManager,
    visitorKeys,
    parserServices: services ?? {},
  } as TSESLint.SourceCode.SourceCodeConfig) as Source;
  // ESLint sets `parent` before it runs rules.
  walk(source.ast, source.visitorKeys, (parent) => {
    for (const child of childrenOf(parent, source.visitorKeys)) Object.assign(child, { parent });
  });
  return source;
}

function parseWithLinter(
  parser: Parser | undefined,
  text: string,
  extension: string,
  { parserOptions, ecmaVersion, sourceType, globals }: Options,
): Source | undefined {
  const given = Object.entries({ parser, ecmaVersion, sourceType, globals }).filter(([, value]) => value);
  const config = {
    files: [`**/*${extension}`],
    languageOptions: {
      ...Object.fromEntries(given),
      parserOptions: without(parserOptions ?? {}, PROJECT_OPTIONS),
    },
    linterOptions: { noInlineConfig: true },
  };
  linter ??= new (eslint().Linter)({ configType: 'flat' });
  const messages = linter.verify(text, [config], { filename: `${NAME}${extension}` });
  return messages.some(({ fatal }) => fatal) ? undefined : linter.getSourceCode();
}

type Options = Partial<TSESLint.FlatConfig.LanguageOptions>;
type Parser = NonNullable<Options['parser']>;

/** Whether the file was parsed by oxlint, whose parser throws when a rule calls it. */
export const hasPrivateParser = ({ languageOptions }: Context): boolean =>
  (languageOptions as { readonly parser?: { readonly name?: unknown } }).parser?.name === 'oxlint';

/** The file's parser or, under oxlint, the usual one for its extension. Undefined stands for ESLint's default. */
function parserFor(extension: string, context: Context): Parser | undefined {
  if (!hasPrivateParser(context)) return (context.languageOptions as Options).parser;
  return /^\.[cm]?tsx?$/.test(extension) ? typescriptParser : undefined;
}

const without = (options: object, keys: readonly string[]): Record<string, unknown> =>
  Object.fromEntries(Object.entries(options).filter(([key]) => !keys.includes(key)));

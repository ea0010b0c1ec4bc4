import { extname } from 'node:path';
import type { TSESLint, TSESTree } from '@typescript-eslint/utils';
import { linterClasses } from '../../modules/linter.js';
import { typescriptParser } from '../../modules/typescript-parser.js';
import { childrenOf } from '../../syntax/walk.js';

type Context = Readonly<TSESLint.RuleContext<string, readonly unknown[]>>;
type Source = Readonly<TSESLint.SourceCode>;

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

const NAME = 'captured';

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
  setParents(source.ast, source.visitorKeys);
  return source;
}

/** Sets `parent` on every node, as ESLint does before it runs rules. */
function setParents(root: TSESTree.Node, keys: Parameters<typeof childrenOf>[1]): void {
  const stack: TSESTree.Node[] = [root];
  for (let node = stack.pop(); node; node = stack.pop()) {
    for (const child of childrenOf(node, keys)) {
      (child as { parent: TSESTree.Node }).parent = node;
      stack.push(child);
    }
  }
}

function parseWithLinter(
  parser: Parser | undefined,
  text: string,
  extension: string,
  { parserOptions, ecmaVersion, sourceType, globals }: Options,
): Source | undefined {
  let captured: Source | undefined;
  linter ??= new (eslint().Linter)({ configType: 'flat' });
  const messages = linter.verify(
    text,
    [
      {
        files: [`**/*${extension}`],
        languageOptions: {
          ...(parser ? { parser } : {}),
          ...(ecmaVersion === undefined ? {} : { ecmaVersion }),
          ...(sourceType === undefined ? {} : { sourceType }),
          ...(globals ? { globals } : {}),
          parserOptions: without(parserOptions ?? {}, PROJECT_OPTIONS),
        },
        linterOptions: { noInlineConfig: true, reportUnusedDisableDirectives: 'off' },
        plugins: {
          [NAME]: {
            rules: {
              [NAME]: {
                create: ({ sourceCode }: Context) => {
                  captured = sourceCode;
                  return {};
                },
              },
            },
          },
        },
        rules: { [`${NAME}/${NAME}`]: 'error' },
      } as unknown as TSESLint.FlatConfig.Config,
    ],
    { filename: `${NAME}${extension}` },
  );
  return messages.some(({ fatal }) => fatal) ? undefined : captured;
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

const without = (options: object, keys: readonly string[]): object =>
  Object.fromEntries(Object.entries(options).filter(([key]) => !keys.includes(key)));

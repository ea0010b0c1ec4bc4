import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative } from 'node:path';
import type { TSESLint } from '@typescript-eslint/utils';
import type { Linter, Rule } from 'eslint';
import type { HandlingMap } from '../map/handling-map.js';
import { handlingMapOf } from '../map/handling-map-of.js';
import { reportsOf } from '../map/reports.js';
import { withSuppressions } from '../map/suppressions.js';
import { installedESLint } from './installed-eslint.js';
import { suppressedReports, type FileConfig } from './suppressed-reports.js';
import { UsageError } from './usage-error.js';

export interface MappedFiles {
  readonly maps: readonly HandlingMap[];
  /** One message for each file that could not be mapped. */
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
}

const SCRIPTS = '**/*.{js,mjs,cjs,jsx}';
const TYPESCRIPT = '**/*.{ts,mts,cts,tsx}';
const NAMESPACE = 'kafka-transactions-map';

/** The project whose files are mapped. */
export interface Project {
  /** The folder that patterns are relative to. */
  readonly cwd: string;
  /** The ESLint configuration to use instead of the project's own. */
  readonly config: string | undefined;
  /** Called before each file is mapped. */
  readonly onFile: (file: string) => void;
}

/**
 * Maps the files that match the patterns. ESLint finds and parses them, with the project's configuration if there is one.
 *
 * @throws UsageError if a pattern matches nothing, a file cannot be read, or the configuration cannot be loaded.
 */
export async function mappedFiles(
  patterns: readonly string[],
  { cwd, config, onFile }: Project,
): Promise<MappedFiles> {
  const { ESLint, linter, canFilterRules } = await installedESLint();
  const maps = new Map<string, HandlingMap>();
  const reportedSources = new Map<string, Rule.RuleContext['sourceCode']>();
  const errors: string[] = [];
  const nameOf = (file: string): string => relative(cwd, file).replaceAll('\\', '/');
  const map: Rule.RuleModule = {
    meta: { type: 'problem', schema: [] },
    create: (context) => ({
      'Program:exit'() {
        onFile(nameOf(context.filename));
        // ESLint and typescript-eslint declare the same object with different types.
        const fileMap = handlingMapOf(context.sourceCode as unknown as TSESLint.SourceCode, context);
        maps.set(context.filename, fileMap);
        if (reportsOf(fileMap).length > 0) reportedSources.set(context.filename, context.sourceCode);
      },
    }),
  };
  const parser = parserFor(cwd);
  const hasConfig = config !== undefined || (await new ESLint({ cwd }).findConfigFile()) !== undefined;
  const eslint = new ESLint({
    cwd,
    overrideConfigFile: config ?? (hasConfig ? undefined : true),
    baseConfig: [
      { files: [SCRIPTS], languageOptions: { parserOptions: { ecmaFeatures: { jsx: true } } } },
      { files: [TYPESCRIPT], ...(parser ? { languageOptions: { parser } } : {}) },
    ],
    overrideConfig: [
      {
        files: [SCRIPTS, TYPESCRIPT],
        plugins: { [NAMESPACE]: { rules: { map } } },
        rules: { [`${NAMESPACE}/map`]: 'error' },
      },
    ],
    ...(canFilterRules ? { ruleFilter: ({ ruleId }) => ruleId === `${NAMESPACE}/map` } : {}),
  });
  const results = await eslint.lintFiles([...patterns]).catch(throwUsageError);
  for (const { filePath, messages } of results) {
    for (const message of messages) {
      if (isIgnored(message)) {
        errors.push(`${nameOf(filePath)}: ${message.message}`);
      }
      if (message.fatal !== true) continue;
      const isTypeScript = /\.[mc]?tsx?$/.test(filePath);
      const hint =
        isTypeScript && !parser
          ? ' TypeScript is parsed by @typescript-eslint/parser, which is not installed here: npm install --save-dev @typescript-eslint/parser'
          : '';
      errors.push(`${nameOf(filePath)}:${message.line}:${message.column} ${message.message}${hint}`);
    }
  }
  const fileMaps: HandlingMap[] = [];
  for (const { filePath } of results) {
    const fileMap = maps.get(filePath);
    const sourceCode = reportedSources.get(filePath);
    if (fileMap && sourceCode) {
      const fileConfig = (await eslint.calculateConfigForFile(filePath)) as FileConfig;
      const suppressed = suppressedReports(reportsOf(fileMap), sourceCode, fileConfig, linter);
      fileMaps.push(withSuppressions(fileMap, suppressed));
    } else if (fileMap) fileMaps.push(fileMap);
  }
  return { maps: fileMaps, errors, warnings: hasConfig ? [] : eslintrcWarnings(cwd) };
}

const eslintrcWarnings = (cwd: string): string[] =>
  readdirSync(cwd)
    .filter((name) => /^\.eslintrc(?:\.(?:c?js|json|ya?ml))?$/.test(name))
    .map(
      (name) =>
        `map reads only flat configuration, so the settings and ignore patterns of ${name} are not applied. Pass a flat configuration with --config.`,
    );

/** ESLint warns about a file that is named explicitly but is ignored or has no configuration. */
const isIgnored = ({ ruleId, severity, fatal, message }: Linter.LintMessage): boolean =>
  ruleId === null && severity === 1 && fatal !== true && message.startsWith('File ignored');

/** What ESLint throws at a pattern, a file or a configuration is for the user; anything else is a defect. */
function throwUsageError(error: unknown): never {
  if (!(error instanceof Error)) throw error;
  throw new UsageError(error.message.trim(), { cause: error });
}

/** The project's TypeScript parser, if it has one. */
function parserFor(cwd: string): Linter.Parser | undefined {
  const require = createRequire(join(cwd, 'package.json'));
  for (const [name, pick] of [
    ['@typescript-eslint/parser', (m: unknown) => m],
    ['typescript-eslint', (m: unknown) => (m as { parser?: unknown }).parser],
  ] as const) {
    try {
      return pick(require(name)) as Linter.Parser;
    } catch {
      // Not installed: try the next.
    }
  }
  return undefined;
}

/* Reads the scripts of Vue, Svelte and Astro files. They are not analysed, only searched for transactions. */
import type { Linter } from 'eslint';
import { readSource } from '../analysis/project/file-system.ts';
import { typescriptParser } from '../analysis/project/typescript-parser.ts';
import { relativePath } from '../support/relative-path.ts';
import type { Configuration } from './configuration.ts';
import type { SourceFile } from './source-file.ts';
import { DEFAULT_RULE_IDS } from './rule-ids.ts';

/** Matches Astro's front matter (group 1) or a script element (group 2), whose attributes may contain `>`. */
const SCRIPT = /^\s*---\r?\n([^]*?)\n---|<script\b(?:"[^"]*"|'[^']*'|[^'">])*>([^]*?)<\/script/dg;

export const isComponent = (path: string): boolean => /\.(?:vue|svelte|astro)$/.test(path);

/** Each script of a component as a TypeScript file of its own, with the line numbers of the component. */
export function scriptsOf(path: string, configuration: Configuration): SourceFile[] {
  const text = readSource(path) ?? '';
  const config = {
    languageOptions: { parser: typescriptParser as Linter.Parser },
    settings: {},
    unsafeFixes: false,
    noInlineConfig: true,
    ruleIds: DEFAULT_RULE_IDS,
    severities: {},
  };
  return Array.from(text.matchAll(SCRIPT), ({ indices }) => {
    const [start = 0, end = 0] = indices?.[1] ?? indices?.[2] ?? [];
    return {
      path: `${path}.ts`,
      name: relativePath(path, configuration.cwd),
      text: text.slice(0, start).replaceAll(/[^\n]/g, '') + text.slice(start, end),
      isUtf8: true,
      config,
      configuration,
    };
  });
}

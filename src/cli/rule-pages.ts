import { readFileSync } from 'node:fs';
import { NAMESPACE } from '../presets.ts';
import { installedPageOf } from '../documentation-url.ts';
import plugin from '../index.ts';
import { UsageError } from './usage-error.ts';

/** The name of a rule, given with or without its namespace. */
export function ruleNamed(given: string): string {
  const name = given.replace(`${NAMESPACE}/`, '');
  if (Object.hasOwn(plugin.rules, name)) return name;
  throw new UsageError(`There is no rule '${given}'. \`kafka-transactions rule\` lists the rules.`);
}

/** Markdown without comments. A link to another file becomes its text, and a link to the web stays. */
export const withoutLocalLinks = (page: string): string =>
  page
    .replaceAll('\r\n', '\n')
    .replaceAll(/^<!--.*-->\n+/gm, '')
    .replaceAll(/\[([^\]]+)\]\((?!https?:)[^)]*\)/g, '$1');

export const pageOf = (rule: string): string =>
  withoutLocalLinks(readFileSync(installedPageOf(rule), 'utf8'));

/*
 * Reads configuration files. A file that is missing or broken is no configuration, and any field may have any
 * type.
 */
import { readSource } from '../file-system.ts';
import { loadLibrary } from '../load-library.ts';

export type Fields = Readonly<Record<string, unknown>>;

export const fieldsOf = (value: unknown): Fields | undefined =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : undefined;

/** The strings of a list, or a single string as a list. */
export const stringsOf = (value: unknown): string[] =>
  [value].flat().filter((item) => typeof item === 'string');

function parsedBy(parse: (text: string) => unknown, text: string): unknown {
  try {
    return parse(text);
  } catch {
    return undefined;
  }
}

/** `jsonc` allows comments and trailing commas. */
export function readConfig(file: string, format: 'jsonc' | 'yaml'): Fields | undefined {
  const text = readSource(file);
  if (text === undefined) return undefined;
  if (format === 'jsonc') {
    return fieldsOf(parsedBy(JSON.parse, text) ?? loadLibrary('jsonc-parser').parse(text));
  }
  return fieldsOf(parsedBy(loadLibrary('js-yaml').load, text));
}

/** Why a YAML file cannot be read, in one line. Undefined if it can, or if it is missing. */
export function yamlErrorOf(file: string): string | undefined {
  const text = readSource(file);
  try {
    if (text !== undefined) loadLibrary('js-yaml').load(text);
    return undefined;
  } catch (error) {
    return (error as Error).message.split('\n')[0];
  }
}

/*
 * What the project's ESLint does with the suppressions file and the comments that it shares with `check`. A configuration is executed only
 * on request, so this reads its text, and trusts only what that shows plainly.
 */
import { dirname, join, resolve } from 'node:path';
import jsTokens from 'js-tokens';
import manifest from '../../../package.json' with { type: 'json' };
import { onceByKey } from '../../support/memoize.js';
import { NAMESPACE } from '../../presets.js';
import { foldersUpTo, namesIn, readSource } from '../../analysis/project/file-system.js';
import { manifestIn } from '../../analysis/project/manifest.js';
import { installedFolderOf } from '../../analysis/project/packages.js';
import { relativePath } from '../../support/relative-path.js';
import { repositoryOf } from '../paths.js';
import { scopesOf } from './config-scopes.js';
import { severitiesOfPreset, type Severities } from './severities.js';

export interface ESLintSetUp {
  /** The configuration file, relative to the working directory. */
  readonly name: string;
  /** Whether `--preset eslint` may find rules in it. */
  readonly canBePreset: boolean;
  /** The severities of the plugin's rules in a file; undefined if the text does not show them. */
  readonly severitiesIn: (file: string) => Severities | undefined;
  /** The other prefixes under which it registers the plugin: `kafka` for `plugins: { kafka: plugin }`. */
  readonly aliases: readonly string[];
  readonly mayHaveSettings: boolean;
  readonly readsSuppressions: boolean;
}

const FLAT_CONFIG = /^eslint\.config\.[cm]?[jt]s$/;
const LEGACY_CONFIG = /^\.eslintrc(?:\.(?:c?js|json|ya?ml))?$/;
const YAML_COMMENT = /(?:^|\s)#.*/g;
/** A relative import or a shared configuration, either of which can add rules and settings. */
const OTHER_CONFIG =
  /(?:from|require\(|import\(|extends['"]?:)\s*\[?\s*['"](?:\.|[^'"]*config(?<!['"]eslint\/config)(?!-prettier))/;
/** An import of a package that may be a team's own, and so may have the plugin in its presets. */
const UNKNOWN_PACKAGE =
  /(?:from|require\(|import\()\s*['"](?!node:|eslint-config-prettier|(?:@?eslint|@?typescript-eslint|globals)['"/])/;
const PLUGIN_IMPORT = /([\w$]+)\s*(?:from|=\s*require\()\s*['"]eslint-plugin-kafka-transactions['"]/;
const PRESET =
  /(?:([\w$]+|\))\.configs(?:\.|\[['"])|kafka-transactions\/)(strict|recommended)(-type-checked)?\b/g;
const RULE = /kafka-transactions\/((?:no|require|valid)-[\w-]+)['"]?\s*:\s*\[?\s*['"]?(\w+)/g;
const PLUGINS = /\bplugins['"]?\s*:\s*\{([^{}]*)\}/g;
/** The fingerprint changes no report. */
const SETTINGS = /kafka-transactions['"]?\]?\s*:(?!\s*\{\s*(?:fingerprint:[^,}]*,?\s*)?\})/;

function withoutComments(text: string, path: string): string {
  if (/\.(?:[cm]?[jt]s|json)$/.test(path) || text.trimStart().startsWith('{'))
    return Array.from(jsTokens(text), ({ type, value }) =>
      type.endsWith('Comment') ? value.replaceAll(/./g, ' ') : value,
    ).join('');
  return text.replaceAll(YAML_COMMENT, '');
}

function aliasesIn(text: string): string[] {
  const plugin = PLUGIN_IMPORT.exec(text)?.[1];
  return [...text.matchAll(PLUGINS)]
    .flatMap(([, properties = '']) => properties.split(','))
    .flatMap((property) => {
      const [key = '', value = key] = property.replaceAll(/['"\s]/g, '').split(':');
      return key !== NAMESPACE && (value === plugin || value === `require(${manifest.name})`) ? key : [];
    });
}

/** The plugin's presets that a text uses. Other plugins have presets with the same names. */
function presetsIn(text: string): { name: string | undefined; isTypeChecked: boolean; index: number }[] {
  const plugin = PLUGIN_IMPORT.exec(text)?.[1];
  return [...text.matchAll(PRESET)]
    .filter(([, owner]) => [undefined, ')', plugin].includes(owner))
    .map(({ 2: name, 3: suffix, index }) => ({ name, isTypeChecked: suffix !== undefined, index }));
}

/** @param applies - Whether the code at an offset applies to the file in question, if that is known. */
function severitiesIn(
  text: string,
  applies: (offset: number) => boolean | undefined,
): Severities | undefined {
  const [presets, rules] = [presetsIn(text), [...text.matchAll(RULE)]];
  if (presets.length === 0 && (text.includes(NAMESPACE) || UNKNOWN_PACKAGE.test(text))) return undefined;
  if ([...presets, ...rules].some(({ index }) => applies(index) === undefined)) return undefined;
  const names = new Set(presets.filter(({ index }) => applies(index)).map(({ name }) => name));
  if (names.size > 1) return undefined;
  const severities =
    names.size === 0 ? {} : severitiesOfPreset(names.has('strict') ? 'strict' : 'recommended');
  const own = rules
    .filter(({ index }) => applies(index))
    .map(([, rule = '', level = '']) => {
      const severity = /^(?:error|2)$/.test(level) ? 'error' : /^(?:warn|1)$/.test(level) ? 'warn' : 'off';
      return [rule, severity] as const;
    });
  return { ...severities, ...Object.fromEntries(own) };
}

/** ESLint has had the suppressions file since 9.24. One that is not installed may be any version. */
function readsSuppressions(cwd: string): boolean {
  const folder = installedFolderOf('eslint', cwd);
  const version = folder && manifestIn(folder)?.['version'];
  const [major = Infinity, minor = 0] = typeof version === 'string' ? version.split('.').map(Number) : [];
  return major > 9 || (major === 9 && minor >= 24);
}

/** Undefined if the project has no ESLint configuration. */
export function eslintSetUpOf(cwd: string): ESLintSetUp | undefined {
  const files = [FLAT_CONFIG, LEGACY_CONFIG].flatMap((pattern) =>
    [...foldersUpTo(cwd, repositoryOf(cwd) ?? cwd)].flatMap((folder) =>
      namesIn(folder).flatMap((name) => (pattern.test(name) ? { path: join(folder, name), pattern } : [])),
    ),
  );
  const [file] = files;
  if (!file) return undefined;
  const text = withoutComments(readSource(file.path) ?? '', file.path);
  const aliases = aliasesIn(text);
  // Rules under another prefix need that prefix in the suppressions file, which only `--preset eslint` can tell for each rule.
  const isComplete = !OTHER_CONFIG.test(text) && !aliases.some((alias) => text.includes(`${alias}/`));
  const severities = isComplete ? severitiesIn(text, () => true) : undefined;
  // The `overrides` of an .eslintrc are not read.
  const appliesTo =
    file.pattern === FLAT_CONFIG ? scopesOf(text) : () => (text.includes('overrides') ? undefined : true);
  const severitiesOf = (name: string): Severities | undefined => {
    const relative = relativePath(resolve(cwd, name), dirname(file.path));
    return isComplete ? severitiesIn(text, (offset) => appliesTo(offset, relative)) : undefined;
  };
  const hasTypes = presetsIn(text).some(({ isTypeChecked }) => isTypeChecked);
  const mayHavePlugin = severities
    ? Object.keys(severities).length > 0
    : text.includes(NAMESPACE) || installedFolderOf(manifest.name, cwd) !== undefined;
  return {
    name: relativePath(file.path, cwd),
    canBePreset: file.pattern === FLAT_CONFIG && mayHavePlugin,
    aliases,
    severitiesIn: onceByKey(severitiesOf),
    mayHaveSettings: !isComplete || hasTypes || SETTINGS.test(text.replaceAll(PLUGINS, '')),
    readsSuppressions: readsSuppressions(cwd),
  };
}

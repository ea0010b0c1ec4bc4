/*
 * What the project's ESLint does with the suppressions file and the comments that it shares with `check`. A configuration is executed only
 * on request, so this reads its text, and trusts only what that shows plainly.
 */
import { join } from 'node:path';
import manifest from '../../../package.json' with { type: 'json' };
import { NAMESPACE } from '../../configs/index.js';
import { foldersUpTo, namesIn, readSource } from '../../modules/file-system.js';
import { manifestIn } from '../../modules/manifest.js';
import { installedFolderOf } from '../../modules/packages.js';
import { nameOf, repositoryOf } from '../paths.js';
import { severitiesOfPreset, type Severities } from './severities.js';

export interface ESLintSetUp {
  /** The configuration file, relative to the working directory. */
  readonly name: string;
  /** Whether `--preset eslint` may find rules in it. */
  readonly canBePreset: boolean;
  /** The severities of the plugin's rules; undefined if the text does not show them. */
  readonly severities: Severities | undefined;
  readonly mayHaveSettings: boolean;
  readonly readsSuppressions: boolean;
}

const FLAT_CONFIG = /^eslint\.config\.[cm]?[jt]s$/;
const LEGACY_CONFIG = /^\.eslintrc(?:\.(?:c?js|json|ya?ml))?$/;
const COMMENT = /^\s*(?:\/\/|#).*/gm;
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
/** The fingerprint changes no report. */
const SETTINGS = /kafka-transactions['"]?\]?\s*:(?!\s*\{\s*(?:fingerprint:[^,}]*,?\s*)?\})/;

/** The plugin's presets that a text uses. Other plugins have presets with the same names. */
function presetsIn(text: string): { name: string | undefined; isTypeChecked: boolean }[] {
  const plugin = PLUGIN_IMPORT.exec(text)?.[1];
  return [...text.matchAll(PRESET)]
    .filter(([, owner]) => [undefined, ')', plugin].includes(owner))
    .map(([, , name, suffix]) => ({ name, isTypeChecked: suffix !== undefined }));
}

function severitiesIn(text: string): Severities | undefined {
  const presets = new Set(presetsIn(text).map(({ name }) => name));
  if (presets.size > 1 || (presets.size === 0 && (text.includes(NAMESPACE) || UNKNOWN_PACKAGE.test(text))))
    return undefined;
  const severities =
    presets.size === 0 ? {} : severitiesOfPreset(presets.has('strict') ? 'strict' : 'recommended');
  const own = Array.from(text.matchAll(RULE), ([, rule = '', level = '']) => {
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
  const text = (readSource(file.path) ?? '').replaceAll(COMMENT, '');
  const isComplete = !OTHER_CONFIG.test(text);
  const severities = isComplete ? severitiesIn(text) : undefined;
  const hasTypes = presetsIn(text).some(({ isTypeChecked }) => isTypeChecked);
  const mayHavePlugin = severities
    ? Object.keys(severities).length > 0
    : text.includes(NAMESPACE) || installedFolderOf(manifest.name, cwd) !== undefined;
  return {
    name: nameOf(file.path, cwd),
    canBePreset: file.pattern === FLAT_CONFIG && mayHavePlugin,
    severities,
    mayHaveSettings: !isComplete || hasTypes || SETTINGS.test(text),
    readsSuppressions: readsSuppressions(cwd),
  };
}

/* Decides with which parser and settings a command reads each file. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { ESLint, Linter } from 'eslint';
import manifest from '../../package.json' with { type: 'json' };
import { NAMESPACE } from '../presets.ts';
import { installedESLint, linterClasses } from '../analysis/project/linter.ts';
import { typescriptParser } from '../analysis/project/typescript-parser.ts';
import { SETTINGS_KEY, settingsOf } from '../settings.ts';
import { oncePer } from '../support/memoize.ts';
import { relativePath } from '../support/relative-path.ts';
import { reasonOf, UsageError } from './usage-error.ts';
import { isOwnId, nameInId, type RuleIds } from './rule-ids.ts';

/** The options of every command that reads source files. */
export const CONFIGURATION_OPTIONS = {
  config: { type: 'string', short: 'c' },
  'config-lookup': { type: 'boolean', default: true },
  settings: { type: 'string' },
} as const;

export interface ConfigurationOptions {
  readonly cwd: string;
  /** `--config`: an ESLint configuration file. */
  readonly config?: string | undefined;
  /**
   * `--settings`: a JSON file, or a JSON object as text. It replaces the settings of the ESLint
   * configuration.
   */
  readonly settings?: string | undefined;
  /** Whether the project's ESLint configuration applies if `config` names none. */
  readonly 'config-lookup': boolean;
  /**
   * `--preset eslint`: the ESLint configuration must load, and a file in which it turns on none of the rules
   * is ignored.
   */
  readonly needsRules?: boolean;
  /** Use ESLint even if only a subfolder has a configuration. The default is `needsRules`. */
  readonly mayBeNested?: boolean;
  /** The plugin's other prefixes in an ESLint configuration that is not loaded. */
  readonly aliases?: readonly string[] | undefined;
}

/** How one file is read. */
export interface FileConfig {
  readonly languageOptions: Linter.LanguageOptions;
  readonly settings: Readonly<Record<string, unknown>>;
  /** The setting of that name, which has the effect of `--unsafe-fixes`. */
  readonly unsafeFixes: boolean;
  readonly noInlineConfig: boolean;
  readonly ruleIds: RuleIds;
  /** The plugin's rules that the ESLint configuration turns on, by name. */
  readonly severities: Readonly<Record<string, 'warn' | 'error'>>;
  /** The plugin's rules that it names, and sets to `off`. */
  readonly turnedOff?: readonly string[];
  /** `--preset eslint`: the file is TypeScript, and ESLint itself has no parser for it. */
  readonly lacksParser?: boolean;
}

export interface Configuration {
  readonly cwd: string;
  readonly Linter: typeof Linter;
  readonly needsRules: boolean;
  /**
   * The ESLint configuration was found, not asked for, so it must not keep a command from reading a file that
   * `check` reads without it.
   */
  readonly isOptional: boolean;
  /** Messages about configuration that is there but does not apply. It grows as files are looked up. */
  readonly warnings: ReadonlySet<string>;
  /** The sources of the configuration. This set also grows as files are looked up. */
  readonly sources: ReadonlySet<string>;
  /** False for a file that needs an ESLint configuration and has none. */
  readonly covers: (file: string) => Promise<boolean>;
  /**
   * Undefined for a file that the ESLint configuration ignores.
   *
   * @param isWanted - An optional configuration that ignores the file gives way to the defaults.
   * @throws UsageError if the ESLint configuration or its settings are wrong.
   */
  readonly configOf: (file: string, isWanted?: boolean) => Promise<FileConfig | undefined>;
  /** The same configuration without `needsRules`, in which the default parsers match every file. */
  readonly withDefaults: () => Promise<Configuration>;
}

export const sourcesText = ({ sources }: Configuration): string =>
  `Configuration: ${[...sources].join(', ') || 'the defaults'}.`;

const SCRIPTS = {
  files: ['**/*.{js,mjs,cjs,jsx}'],
  languageOptions: { parserOptions: { ecmaFeatures: { jsx: true } } },
};
const TYPESCRIPT = {
  files: ['**/*.{ts,mts,cts,tsx}'],
  languageOptions: { parser: typescriptParser as Linter.Parser },
};

const NO_FLAT_CONFIG =
  '--preset eslint needs a flat ESLint configuration, and ESLint 8.57 or later in the project.';
const isTypeScript = (file: string): boolean => /\.[cm]?tsx?$/.test(file);
const defaultsOf = (file: string): Linter.Config => (isTypeScript(file) ? TYPESCRIPT : SCRIPTS);

function readSettings(option: string, cwd: string): unknown {
  const isInline = option.trimStart().startsWith('{');
  try {
    const text = isInline ? option : readFileSync(resolve(cwd, option), 'utf8');
    const settings: unknown = JSON.parse(text.replace(/^\uFEFF/, ''));
    settingsOf(settings);
    return settings;
  } catch (error) {
    const source = isInline ? 'after --settings' : `in ${option}`;
    throw new UsageError(`Cannot use the settings ${source}: ${reasonOf(error)}`, { cause: error });
  }
}

/**
 * Whether a configuration fails only because the project's packages are not installed. ESLint needs jiti for
 * one in TypeScript. A specifier that starts with `.` or `/` is a missing file, and does not count.
 */
const lacksPackage = (error: unknown): boolean =>
  /Cannot find (?:package|module) '[^./]|'jiti' library is required/.test(reasonOf(error));

/** Says why the configuration files in a folder are not used. */
const unusedConfigWarnings = (cwd: string): string[] =>
  readdirSync(cwd).flatMap((name) => {
    if (/^eslint\.config\.[cm]?[jt]s$/.test(name)) {
      return `${name} is not applied, because ESLint 8.57 or later is not installed.`;
    }
    return /^\.eslintrc(?:\.(?:c?js|json|ya?ml))?$/.test(name)
      ? `Only flat configuration is read, so the settings and ignore patterns of ${name} are not applied. Pass them with --config or --settings.`
      : [];
  });

/**
 * The project's own ESLint, set up for the configuration that applies; undefined if none does. Its parsers
 * may need that version.
 */
async function projectESLint({
  cwd,
  config,
  'config-lookup': findsConfig,
  needsRules,
  mayBeNested = needsRules,
}: ConfigurationOptions): Promise<{ eslint: ESLint; Linter: typeof Linter } | undefined> {
  if (config === undefined && !findsConfig) return undefined;
  const installed = installedESLint(join(cwd, 'package.json')) ?? installedESLint();
  if (!installed && config !== undefined) {
    throw new UsageError('--config needs ESLint 8.57 or later in the project. --settings does not.');
  }
  if (!installed) return undefined;
  // Before version 10, ESLint also has a class for .eslintrc.
  const loadESLint: (options: { useFlatConfig: true }) => Promise<typeof ESLint> = installed.loadESLint;
  const FlatESLint = await loadESLint({ useFlatConfig: true });
  // `baseConfig` adds files that ESLint itself would pass over. `--preset eslint` must see what ESLint sees.
  const eslint = new FlatESLint({
    cwd,
    overrideConfigFile: config,
    baseConfig: needsRules ? [] : [SCRIPTS, TYPESCRIPT],
  });
  // Since version 10, ESLint finds a configuration beside each file, so the working directory may have none.
  return config !== undefined || mayBeNested || (await eslint.findConfigFile())
    ? { eslint, Linter: installed.Linter }
    : undefined;
}

/** `check` applies unsafe fixes itself, to label them and to print a note for each. So the rules must not. */
const withoutUnsafeFixes = oncePer((settings: object): object => ({ ...settings, unsafeFixes: false }));

function fileConfigOf(
  config: Linter.Config,
  ownSettings: unknown,
  aliases: readonly string[] = [],
): FileConfig {
  const { languageOptions = {}, linterOptions, plugins = {}, rules = {} } = config;
  const settings = ownSettings ?? config.settings?.[SETTINGS_KEY];
  const { unsafeFixes } = settingsOf(settings);
  const registered = Object.keys(plugins).filter((name) => plugins[name]?.meta?.name === manifest.name);
  const prefixes = registered.length > 0 ? registered : [NAMESPACE, ...aliases];

  // In a calculated configuration, each entry is `[level, ...options]`: 0 is off, 1 warn and 2 error.
  const named = Object.entries(rules as Record<string, [number, ...unknown[]]>).filter(([id]) =>
    isOwnId({ prefixes }, id),
  );
  // If a rule is on under two prefixes, the error is sorted last, and so wins in the maps below.
  const enabled = named.filter(([, [level]]) => level > 0).sort(([, [a]], [, [b]]) => a - b);
  const severities = enabled.map(([id, [level]]) => [nameInId(id), level === 1 ? 'warn' : 'error'] as const);
  const ids = new Map(enabled.map(([id]) => [nameInId(id), id]));
  return {
    languageOptions: { ...languageOptions },
    settings:
      settings === undefined
        ? {}
        : { [SETTINGS_KEY]: unsafeFixes ? withoutUnsafeFixes(settings as object) : settings },
    unsafeFixes,
    noInlineConfig: linterOptions?.noInlineConfig ?? false,
    ruleIds: { prefixes, enabled: [...ids.values()] },
    severities: Object.fromEntries(severities),
    turnedOff: named.flatMap(([id, [level]]) => (level === 0 ? nameInId(id) : [])),
  };
}

const hasRules = (config: FileConfig | undefined): config is FileConfig =>
  Object.keys(config?.severities ?? {}).length > 0;

/** Whether a file gets a parser other than ESLint's default, which reads only JavaScript. */
function hasCustomParser(config: FileConfig | undefined): boolean {
  const parser = config?.languageOptions.parser as { readonly name?: string } | undefined;
  return parser !== undefined && parser.name !== 'espree';
}

/** Turns off typed linting, for a file that the configuration gives no parser with type information. */
export const withoutTypes = (config: FileConfig): FileConfig => ({
  ...config,
  settings: { [SETTINGS_KEY]: { ...(config.settings[SETTINGS_KEY] as object), types: false } },
});

const withOwnParser = (config: FileConfig): FileConfig => ({
  ...withoutTypes(config),
  languageOptions: TYPESCRIPT.languageOptions,
  lacksParser: true,
});

/**
 * For a TypeScript file that no `files` pattern matches: the configuration of a JavaScript file in its place.
 * Undefined if the file is ignored.
 */
async function configAsJavaScript(
  file: string,
  { configOf }: Configuration,
): Promise<FileConfig | undefined> {
  const asTypeScript = await configOf(file);
  if (!asTypeScript) return undefined;
  // Tells an ignored file from an unmatched one. If the made-up `a.ts.cts` gets the rules, they come from an
  // entry without `files`, so only that entry's `ignores` can have excluded `a.ts`.
  if (!hasRules(asTypeScript) && hasRules(await configOf(`${file}.cts`))) return undefined;
  // The JavaScript name may be ignored, as in a project that compiles in place.
  return (await configOf(file.replace(/tsx?$/, 'js'))) ?? asTypeScript;
}

/** @throws UsageError if `settings` are wrong, or there is no ESLint to read `config`. */
export async function loadConfiguration(options: ConfigurationOptions): Promise<Configuration> {
  const { cwd, config, 'config-lookup': findsConfig, needsRules = false } = options;
  const settings = options.settings === undefined ? undefined : readSettings(options.settings, cwd);
  const project = await projectESLint(options);
  if (needsRules && !project) throw new UsageError(NO_FLAT_CONFIG);
  const { Linter } = project ?? linterClasses();
  let eslint = project?.eslint;
  const warnings = new Set(findsConfig && !eslint ? unusedConfigWarnings(cwd) : []);
  const sources = new Set(settings === undefined ? [] : ['--settings']);
  const isOptional = project !== undefined && config === undefined && !needsRules && !options.mayBeNested;
  let defaults: Promise<Configuration> | undefined;
  const withDefaults = (): Promise<Configuration> =>
    (defaults ??= loadConfiguration({ ...options, needsRules: false, mayBeNested: true }));

  async function lookUp(file: string, isWanted: boolean): Promise<FileConfig | undefined> {
    const source = await eslint?.findConfigFile(file);
    if (needsRules && source === undefined) {
      throw new Error(`${NO_FLAT_CONFIG} None applies to ${relativePath(file, cwd)}.`);
    }
    const found =
      source === undefined ? defaultsOf(file) : ((await eslint?.calculateConfigForFile(file)) as unknown);
    if (!found && isOptional && isWanted) {
      warnings.add('The defaults apply to the files that the ESLint configuration ignores.');
      return fileConfigOf(defaultsOf(file), settings);
    }

    if (source !== undefined) sources.add(relativePath(source, cwd));
    const fileConfig = found ? fileConfigOf(found, settings, options.aliases) : undefined;
    if (!needsRules) return fileConfig;
    if (!isTypeScript(file) || hasCustomParser(fileConfig)) {
      return hasRules(fileConfig) ? fileConfig : undefined;
    }
    // ESLint has no parser for this TypeScript file, so `check` uses its own.
    const substitute = fileConfig ?? (await configAsJavaScript(file, await withDefaults()));
    return hasRules(substitute) ? withOwnParser(substitute) : undefined;
  }

  async function configOf(file: string, isWanted = false): Promise<FileConfig | undefined> {
    try {
      return await lookUp(file, isWanted);
    } catch (error) {
      // Unless the user has asked for the configuration, it gives way to the defaults if it lacks a package.
      if (config !== undefined || needsRules || !lacksPackage(error)) {
        throw new UsageError(reasonOf(error), { cause: error });
      }
      const [reason = ''] = reasonOf(error).split('\n');
      warnings.add(`The project's ESLint configuration is not applied, because it does not load: ${reason}`);
      eslint = undefined;
      return configOf(file);
    }
  }
  const covers = async (file: string): Promise<boolean> =>
    !needsRules || (await eslint?.findConfigFile(file)) !== undefined;
  return { cwd, Linter, needsRules, isOptional, warnings, sources, covers, configOf, withDefaults };
}

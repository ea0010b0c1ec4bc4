/*
 * What the project's ESLint does with the suppressions file and the comments that it shares with `check`. A
 * configuration is executed only on request, so this reads its syntax, and trusts only what is written there.
 */
import { dirname, join, resolve } from 'node:path';
import manifest from '../../../package.json' with { type: 'json' };
import { onceByKey } from '../../support/memoize.ts';
import { NAMESPACE } from '../../presets.ts';
import { foldersUpTo, namesInFolder } from '../../analysis/project/file-system.ts';
import { manifestIn } from '../../analysis/project/resolution/manifest.ts';
import { installedFolderOf } from '../../analysis/project/resolution/packages.ts';
import { relativePath } from '../../support/relative-path.ts';
import { repositoryOf, workingRootOf } from '../paths.ts';
import { loadLibrary } from '../../analysis/project/load-library.ts';
import { configContentsOf, type ConfigContents } from './config-contents.ts';
import { appliesTo } from './config-scopes.ts';
import { configNodesIn, type ConfigNode } from './config-syntax.ts';
import { severitiesOfPreset, type Severities } from './severities.ts';

export interface ESLintSetUp {
  /** The configuration file, relative to the working directory. */
  readonly name: string;
  /** Whether `--preset eslint` may find rules in it. */
  readonly canBePreset: boolean;
  /** The severities of the plugin's rules in a file; undefined if the syntax does not show them. */
  readonly severitiesIn: (file: string) => Severities | undefined;
  /** The other prefixes under which it registers the plugin: `kafka` for `plugins: { kafka: plugin }`. */
  readonly aliases: readonly string[];
  readonly mayHaveSettings: boolean;
  readonly readsSuppressions: boolean;
}

const FLAT_CONFIG = /^eslint\.config\.[cm]?[jt]s$/;
const LEGACY_CONFIG = /^\.eslintrc(?:\.(?:c?js|json|ya?ml))?$/;
/** Packages that do not have the plugin in their presets. Any other may be a team's own, and have it. */
const KNOWN_PACKAGE = /^(?:node:|eslint-config-prettier|(?:@?eslint|@?typescript-eslint|globals)(?:\/|$))/;

/**
 * A relative import or a shared configuration, either of which can add rules and settings. `eslint/config`
 * and `eslint-config-prettier` have the word in their names, but add none of this plugin's.
 */
const isOtherConfig = (specifier: string): boolean =>
  specifier.startsWith('.') || (specifier !== 'eslint/config' && /config(?!-prettier)/.test(specifier));

const mentionsPlugin = ({ strings }: ConfigContents): boolean =>
  strings.some((text) => text.includes(NAMESPACE));

/**
 * The severities that a configuration gives a file. Undefined if the syntax does not settle them. `applies`
 * tells whether a node applies to that file, if that is known.
 */
function severitiesIn(
  contents: ConfigContents,
  applies: (at: ConfigNode) => boolean | undefined,
): Severities | undefined {
  const { presets, rules, imports } = contents;
  // Without a preset in sight, the rules may come from code that is not understood, or from another package.
  const mayHideRules = mentionsPlugin(contents) || imports.some((name) => !KNOWN_PACKAGE.test(name));
  if (presets.length === 0 && mayHideRules) return undefined;
  if ([...presets, ...rules].some(({ at }) => applies(at) === undefined)) return undefined;
  const [preset, otherPreset] = new Set(presets.filter(({ at }) => applies(at)).map(({ name }) => name));
  // Both presets apply to the file. Which of them wins is not worked out here.
  if (otherPreset) return undefined;
  const explicit = rules
    .filter(({ at }) => applies(at))
    .map(({ rule, severity }) => [rule, severity] as const);
  return { ...(preset && severitiesOfPreset(preset)), ...Object.fromEntries(explicit) };
}

/**
 * Whether all that the configuration says about the plugin is written in this file, under the plugin's own
 * prefix.
 */
function isSelfContained({ imports, extended, aliases, strings }: ConfigContents): boolean {
  // Rules under another prefix need that prefix in the suppressions file, which only `--preset eslint` can
  // tell for each rule.
  const usesAlias = aliases.some((alias) => strings.some((text) => text.includes(`${alias}/`)));
  return !usesAlias && ![...imports, ...extended].some(isOtherConfig);
}

/** ESLint has had the suppressions file since 9.24. One that is not installed may be any version. */
function readsSuppressions(cwd: string): boolean {
  const folder = installedFolderOf('eslint', cwd);
  const version = folder && manifestIn(folder)?.['version'];
  return typeof version !== 'string' || !loadLibrary('semver').satisfies(version, '<9.24');
}

/** Undefined if the project has no ESLint configuration. */
export function eslintSetUpOf(cwd: string): ESLintSetUp | undefined {
  const files = [FLAT_CONFIG, LEGACY_CONFIG].flatMap((pattern) =>
    [...foldersUpTo(cwd, repositoryOf(cwd) ?? workingRootOf(cwd))].flatMap((folder) =>
      namesInFolder(folder).flatMap((name) =>
        pattern.test(name) ? { path: join(folder, name), pattern } : [],
      ),
    ),
  );
  const [file] = files;
  if (!file) return undefined;

  const isFlat = file.pattern === FLAT_CONFIG;
  const nodes = configNodesIn(file.path);
  const contents = configContentsOf(nodes ?? []);
  const isComplete = nodes !== undefined && isSelfContained(contents);
  const severitiesAnywhere = isComplete ? severitiesIn(contents, () => true) : undefined;
  const severitiesOf = (name: string): Severities | undefined => {
    const relative = relativePath(resolve(cwd, name), dirname(file.path));
    // The `overrides` of an .eslintrc are not read.
    const legacyAnswer = contents.keys.has('overrides') ? undefined : true;
    const applies = (at: ConfigNode): boolean | undefined =>
      isFlat ? appliesTo(at, relative, contents) : legacyAnswer;
    return isComplete ? severitiesIn(contents, applies) : undefined;
  };

  const hasTypes = contents.presets.some(({ isTypeChecked }) => isTypeChecked); // these set `types`
  const mayHavePlugin = severitiesAnywhere
    ? Object.keys(severitiesAnywhere).length > 0
    : mentionsPlugin(contents) || installedFolderOf(manifest.name, cwd) !== undefined;
  return {
    name: relativePath(file.path, cwd),
    canBePreset: isFlat && mayHavePlugin,
    aliases: contents.aliases,
    severitiesIn: onceByKey(severitiesOf),
    mayHaveSettings: !isComplete || hasTypes || contents.hasSettings,
    readsSuppressions: readsSuppressions(cwd),
  };
}

import './support/get-or-insert.ts';
import type { ESLint, Linter, Rule } from 'eslint';
import manifest from '../package.json' with { type: 'json' };
import { hasOversizedTransaction, isFileSkipped, mayHaveUncheckedTransaction } from './analysis/index.ts';
import { NAMESPACE, presets, typeCheckedPresets, type PresetName } from './presets.ts';
import { ConfigurationError } from './configuration-error.ts';
import { documentationUrl } from './documentation-url.ts';
import { fingerprint } from './analysis/selection/fingerprint.ts';
import { runnerCommentIn } from './analysis/project/runner-comment.ts';
import { SETTINGS_KEY, type KafkaTransactionsSettings } from './settings.ts';
import type { Rule as OwnRule } from './rules/create-rule.ts';
import type { RuleName } from './rules/index.ts';
import { loadRules, RULE_METADATA } from '#load-rules';

/** A preset for flat configuration. */
type Preset = Linter.Config & {
  readonly plugins: Record<string, ESLint.Plugin>;
  readonly settings?: { readonly [SETTINGS_KEY]?: KafkaTransactionsSettings };
};

/** A preset for `.eslintrc`. */
interface LegacyPreset {
  readonly plugins: string[];
  readonly rules: Linter.RulesRecord;
  readonly settings?: NonNullable<Preset['settings']>;
}

/** Whether a rule has anything to look at in a file. Three rules also look at files that are not analysed. */
function isNeeded(name: RuleName, context: Parameters<OwnRule['create']>[0]): boolean {
  const { sourceCode } = context;
  if (name === 'no-outdated-runner') return Boolean(runnerCommentIn(sourceCode.text));
  if (name === 'no-unchecked-transaction') return mayHaveUncheckedTransaction(sourceCode, context);
  if (name === 'require-complete-analysis' && hasOversizedTransaction(sourceCode, context)) return true;
  return !isFileSkipped(sourceCode, context);
}

/** A rule whose code is loaded when the first file needs it. */
const deferredRule = (name: RuleName): Pick<OwnRule, 'name' | 'create'> & { readonly meta: object } => ({
  name,
  meta: { ...RULE_METADATA[name], docs: { ...RULE_METADATA[name].docs, url: documentationUrl(name) } },
  create(context) {
    if (!(context as Partial<typeof context>).sourceCode) {
      throw new ConfigurationError(
        `${manifest.name} needs ESLint 8.57 or later. With an older one, run \`npx --no -- kafka-transactions check\` instead.`,
      );
    }
    return isNeeded(name, context) ? loadRules().rules[name].create(context) : {};
  },
});

/**
 * Gives the rules ESLint's own type, so that the published declarations need nothing from typescript-eslint.
 */
const deferredRules = <Name extends RuleName>(
  metadata: Record<Name, unknown>,
): Record<Name, Rule.RuleModule> =>
  Object.fromEntries(
    Object.keys(metadata).map((name): [string, unknown] => [name, deferredRule(name as Name)]),
  ) as Record<Name, Rule.RuleModule>;

const ruleModules = deferredRules(RULE_METADATA);

/** The plugin object. */
interface KafkaTransactions extends ESLint.Plugin {
  readonly meta: { readonly name: string; readonly version: string; readonly namespace: string };
  readonly rules: typeof ruleModules;
  readonly configs: Record<PresetName, Preset> & Record<`${PresetName}-legacy`, LegacyPreset>;
  /**
   * A hash of the files that code with transactions imports, for the setting `fingerprint`. `folder` defaults
   * to the working directory.
   */
  readonly fingerprint: (folder?: string) => string;
  /** The plugin itself, for `const { default: plugin } = require(…)`. */
  readonly default: KafkaTransactions;
}

const plugin: KafkaTransactions = {
  meta: { name: manifest.name, version: manifest.version, namespace: NAMESPACE },
  rules: ruleModules,
  configs: {} as KafkaTransactions['configs'],
  fingerprint,
  get default() {
    return plugin;
  },
};
// Tools that copy or serialise a plugin must not meet this cycle.
Object.defineProperty(plugin, 'default', { enumerable: false });

for (const name of Object.keys(presets) as PresetName[]) {
  const config = {
    rules: { ...presets[name] },
    ...(typeCheckedPresets.has(name) ? { settings: { [SETTINGS_KEY]: { types: true } } } : {}),
  };
  plugin.configs[name] = { name: `${NAMESPACE}/${name}`, plugins: { [NAMESPACE]: plugin }, ...config };
  plugin.configs[`${name}-legacy`] = { plugins: [NAMESPACE], ...config };
}

export default plugin;

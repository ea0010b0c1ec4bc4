/* Which rules a run of `check` turns on in each file. */
import { presets } from '../../presets.ts';
import { choice } from '../options.ts';
import { ruleNamed } from '../rule-pages.ts';
import type { RuleSet, SourceFile } from '../source-file.ts';
import { UsageError } from '../usage-error.ts';
import { ADVISORY_RULES } from './result.ts';

/** `eslint` stands for the rules of the project's ESLint configuration. */
export const PRESETS = ['strict', 'recommended', 'eslint'] as const;
export type Preset = (typeof PRESETS)[number];
const LEVELS = ['off', 'warn', 'error'] as const;

export type Severities = RuleSet['severities'];

const byName = (severities: Severities): Severities =>
  Object.fromEntries(Object.entries(severities).map(([id, level]) => [ruleNamed(id), level]));

export const severitiesOfPreset = (preset: 'strict' | 'recommended'): Severities => byName(presets[preset]);

export const isOn = (severities: Severities, rule: string): boolean => (severities[rule] ?? 'off') !== 'off';

/** The advisory rules that the ESLint configuration sets to `off`, which also turns off their notes. */
const advisoryRulesOffIn = ({ config }: SourceFile): Severities =>
  Object.fromEntries(
    ADVISORY_RULES.filter((rule) => config.turnedOff?.includes(rule)).map((rule) => [rule, 'off']),
  );

/** The severities that `--preset` and `--rule` give a file. For a deleted file, pass none. */
export function severitiesOf(
  preset: Preset,
  rules: readonly string[] = [],
): (file?: SourceFile) => Severities {
  const given = rules.map((rule) => {
    const [name = '', ...level] = rule.split(':');
    if (level.length === 0) {
      throw new UsageError(`--rule is '${rule}', but must be NAME:${LEVELS.join('|')}.`);
    }
    return [name.trim(), choice(`rule ${name}`, level.join(':').trim(), LEVELS)] as const;
  });
  const overrides = byName(Object.fromEntries(given));
  const ofPreset = Object.entries(severitiesOfPreset(preset === 'eslint' ? 'strict' : preset));
  // Under a preset of `check`, notes take the place of the advisory rules.
  const isAdvisory = (name: string): boolean => ADVISORY_RULES.some((rule) => rule === name);
  const inEveryFile = { ...Object.fromEntries(ofPreset.filter(([name]) => !isAdvisory(name))), ...overrides };
  return (file) =>
    file && preset === 'eslint'
      ? { ...advisoryRulesOffIn(file), ...byName(file.config.severities), ...overrides }
      : inEveryFile;
}

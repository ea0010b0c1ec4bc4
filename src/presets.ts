import type { Rule } from './rules/create-rule.ts';
import { RULE_METADATA } from '#load-rules';

/** The namespace of the rules in a configuration. */
export const NAMESPACE = 'kafka-transactions';

type Severity = 'warn' | 'error';

function severitiesOf(severityOf: (meta: Rule['meta']) => Severity | undefined): Record<string, Severity> {
  return Object.fromEntries(
    Object.entries(RULE_METADATA).flatMap(([name, meta]) => {
      const severity = severityOf(meta);
      return severity ? [[`${NAMESPACE}/${name}`, severity] as const] : [];
    }),
  );
}

function inRecommended({ docs }: Rule['meta']): Severity | undefined {
  if (docs?.preset !== 'recommended') return undefined;
  return docs.warnsInRecommended ? 'warn' : 'error';
}

/** The rules of each preset, as each rule's own meta says. */
export const presets = {
  recommended: severitiesOf(inRecommended),
  strict: severitiesOf(({ docs }) => (docs?.warnsInStrict ? 'warn' : 'error')),
  'recommended-type-checked': severitiesOf(inRecommended),
} as const;

/** The presets that ask the type checker, and so need type information. */
export const typeCheckedPresets: ReadonlySet<PresetName> = new Set(['recommended-type-checked']);

/** The name of a preset. */
export type PresetName = keyof typeof presets;

/*
 * A project may register the plugin under any prefix, as in `plugins: { kafka: plugin }`. Its comments and
 * its baseline then use that prefix.
 */
import { NAMESPACE } from '../presets.ts';

export interface RuleIds {
  /** The plugin's prefixes in one file. The first is the default. */
  readonly prefixes: readonly string[];
  /** The ids of the rules that the ESLint configuration turns on. */
  readonly enabled: readonly string[];
}

export const DEFAULT_RULE_IDS: RuleIds = { prefixes: [NAMESPACE], enabled: [] };

export const nameInId = (id: string | null): string => id?.slice(id.lastIndexOf('/') + 1) ?? '';

export const isOwnId = ({ prefixes }: Pick<RuleIds, 'prefixes'>, id: string | null): boolean =>
  prefixes.some((prefix) => id === `${prefix}/${nameInId(id)}`);

/**
 * The id under which a rule runs: the one that ESLint uses, or else one that is already in use, or else the
 * default.
 *
 * @param isUsed - Whether a comment or a baseline entry has the id.
 */
export function idOfRule(
  { prefixes, enabled }: RuleIds,
  name: string,
  isUsed: (id: string) => boolean,
): string {
  const ids = prefixes.map((prefix) => `${prefix}/${name}`);
  return ids.find((id) => enabled.includes(id)) ?? ids.find(isUsed) ?? `${prefixes[0] ?? NAMESPACE}/${name}`;
}

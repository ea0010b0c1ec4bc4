import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import type { Finding } from '../../analysis/result.ts';
import { profileOf } from '../../clients/index.ts';
import { isDeclaredAsExport, resolved, variableOf } from '../../support/syntax/variables.ts';
import type { Candidate, FixContext } from '../candidate.ts';
import { replaced, type Edit } from '../editing/change.ts';
import { appendedProperty, propertyNamed } from '../editing/properties.ts';

const NATIVE_KEY = 'enable.auto.commit';

/** The setting to write: `['autoCommit']`, or `['autoCommit', 'kafkaJS']` if it belongs in a block. */
function settingOf({ client, detail }: Finding): readonly [key: string, block?: string | undefined] {
  const { optionKeys = [], keys = [] } = profileOf(client).consumer?.autoCommit ?? {};
  // Each entry is a path, such as `['kafkaJS', 'autoCommit']`. The last has the lowest precedence.
  const [key = NATIVE_KEY, block] = [...optionKeys, ...keys].at(-1)?.toReversed() ?? [];
  // `native`: the settings have no `kafkaJS` block, or have `enable.auto.commit`, which overrides the block.
  return detail === 'native' ? [NATIVE_KEY] : [key, block];
}

const switchedOff = (key: string): string => `${key === NATIVE_KEY ? `'${key}'` : key}: false`;

function settingsTextOf(finding: Finding): string {
  const { method = '' } = profileOf(finding.client).consumer?.autoCommit ?? {};
  if (finding.detail === 'options') return `the options of \`${method}()\``;
  const [, block] = settingOf(finding);
  return block ? `the consumer's \`${block}\` options` : "the consumer's options";
}

/** How the client switches auto-commit off, and where. */
export const autoCommitSettingOf = (finding: Finding): { setting: string; place: string } => ({
  setting: switchedOff(settingOf(finding)[0]),
  place: settingsTextOf(finding),
});

/** Switches auto-commit off in the options of the reported call. */
export function autoCommitOff({ finding, sourceCode }: FixContext): Candidate<'switchOff'>[] {
  const { node } = finding;
  const editableObjectOf = (value: TSESTree.Node | undefined): TSESTree.ObjectExpression | undefined => {
    const object = value && resolved(sourceCode, value);
    const variable = value && variableOf(sourceCode, value);
    // Another consumer with the same options would stop committing.
    const isShared =
      variable &&
      (isDeclaredAsExport(variable) || variable.references.filter((use) => use.isRead()).length > 1);
    return object?.type === T.ObjectExpression && !isShared ? object : undefined;
  };
  const setIn = (object: TSESTree.ObjectExpression, key: string): Candidate<'switchOff'>[] => {
    const setting = switchedOff(key);
    const given = propertyNamed(object, key);
    // Settings that are written as strings, as Java's are, may have a type that allows nothing else.
    const switchOff = ({ shorthand, range, value }: TSESTree.Property): Edit => {
      if (shorthand) return replaced(range, setting);
      const isString = value.type === T.Literal && value.value === 'true';
      return replaced(value.range, isString ? value.raw.replace('true', 'false') : 'false');
    };
    const change = given ? [switchOff(given)] : appendedProperty(sourceCode, object, setting);
    return [{ change, messageId: 'switchOff', data: { setting } }];
  };

  const options = editableObjectOf('arguments' in node ? node.arguments[0] : node);
  if (!options) return [];
  const [key, blockName] = settingOf(finding);
  if (!blockName) return setIn(options, key);
  // The native key overrides a `kafkaJS` block that cannot be edited.
  const block = editableObjectOf(propertyNamed(options, blockName)?.value);
  return block ? setIn(block, key) : setIn(options, NATIVE_KEY);
}

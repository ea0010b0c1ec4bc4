import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import type { Finding } from '../../analysis/result.js';
import type { ClientId } from '../../clients/index.js';
import { isDeclaredAsExport, resolved, variableOf } from '../../support/syntax/variables.js';
import { NEEDS_ALL_OFFSETS } from '../applicability.js';
import type { Candidate, FixContext } from '../candidate.js';
import { replaced } from '../editing/change.js';
import { appendedProperty, propertyNamed } from '../editing/properties.js';

const NATIVE_KEY = 'enable.auto.commit';
const KEYS: Readonly<Partial<Record<ClientId, string>>> = {
  kafkajs: 'autoCommit',
  confluent: 'autoCommit',
  platformatic: 'autocommit',
};

const keyOf = ({ client, detail }: Finding): string =>
  (detail === 'native' ? undefined : KEYS[client]) ?? NATIVE_KEY;

const switchedOff = (key: string): string => `${key === NATIVE_KEY ? `'${key}'` : key}: false`;

function placeOf({ client, detail }: Finding): string {
  if (detail === 'options') return `the options of \`${client === 'kafkajs' ? 'run' : 'consume'}()\``;
  return client === 'confluent' && detail !== 'native'
    ? "the consumer's `kafkaJS` options"
    : "the consumer's options";
}

/** How the client switches auto-commit off, and where. */
export const autoCommitSettingOf = (finding: Finding): { setting: string; place: string } => ({
  setting: switchedOff(keyOf(finding)),
  place: placeOf(finding),
});

/** Switches auto-commit off in the options of the reported call. */
export function autoCommitOff({ finding, sourceCode }: FixContext): Candidate<'switchOff'>[] {
  const { node, client } = finding;
  const literalOf = (value: TSESTree.Node | undefined): TSESTree.ObjectExpression | undefined => {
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
    const change = !given
      ? appendedProperty(sourceCode, object, setting)
      : given.shorthand
        ? [replaced(given.range, setting)]
        : [replaced(given.value.range, 'false')];
    return [{ change, messageId: 'switchOff', data: { setting }, applicability: NEEDS_ALL_OFFSETS }];
  };
  const options = literalOf('arguments' in node ? node.arguments[0] : node);
  if (!options) return [];
  const key = keyOf(finding);
  if (client !== 'confluent' || key === NATIVE_KEY) return setIn(options, key);
  // The native key overrides a `kafkaJS` block that cannot be edited.
  const block = literalOf(propertyNamed(options, 'kafkaJS')?.value);
  return block ? setIn(block, key) : setIn(options, NATIVE_KEY);
}

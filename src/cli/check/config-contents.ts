/* Finds what the syntax of an ESLint configuration says about this plugin. */
import manifest from '../../../package.json' with { type: 'json' };
import { NAMESPACE } from '../../presets.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { lastNameOf, memberName, staticName } from '../../support/syntax/static-name.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';
import type { ConfigNode } from './config-syntax.ts';

export interface PresetUse {
  readonly at: ConfigNode;
  readonly name: 'strict' | 'recommended';
  readonly isTypeChecked: boolean;
}

export interface RuleEntry {
  readonly at: ConfigNode;
  readonly rule: string;
  readonly severity: 'error' | 'warn' | 'off';
}

export interface ConfigContents {
  /** Every string, including the quoted keys. */
  readonly strings: readonly string[];
  /** The specifiers of the modules that it imports. */
  readonly imports: readonly string[];
  /** The strings in `extends`. */
  readonly extended: readonly string[];
  /** The keys of its objects. */
  readonly keys: ReadonlySet<string | undefined>;
  /** The other prefixes under which it registers the plugin: `kafka` for `plugins: { kafka: plugin }`. */
  readonly aliases: readonly string[];
  readonly presets: readonly PresetUse[];
  readonly rules: readonly RuleEntry[];
  /** Whether it has a setting that can change a report, which is any setting but `fingerprint`. */
  readonly hasSettings: boolean;
}

const PRESET_NAME = /^(strict|recommended)(-type-checked)?(?:-legacy)?$/;
const PREFIX = `${NAMESPACE}/`;

/** The value of a string or a number, as a string. */
const literalOf = (node: TSESTree.Node | null | undefined): string | undefined =>
  node && node.type !== T.PrivateIdentifier ? staticName(unwrapped(node), /* computed */ true) : undefined;

/** A list's elements, or any other value as a list of one. */
function elementsOf(value: TSESTree.Node): readonly (TSESTree.Node | null)[] {
  const node = unwrapped(value);
  return node.type === T.ArrayExpression ? node.elements : [node];
}

function propertyNameOf(node: TSESTree.Node | undefined): string | undefined {
  return node?.type === T.Property ? staticName(node.key, node.computed) : undefined;
}

function specifierOf(node: TSESTree.Node): string | undefined {
  if (node.type === T.CallExpression) {
    return lastNameOf(node.callee) === 'require' ? literalOf(node.arguments[0]) : undefined;
  }
  return 'source' in node ? literalOf(node.source) : undefined;
}

/** The variables to which a node binds the plugin. */
function pluginVariablesOf(node: TSESTree.Node): string[] {
  if (node.type === T.ImportDeclaration && specifierOf(node) === manifest.name) {
    return node.specifiers.map(({ local }) => local.name);
  }
  const isRequired =
    node.type === T.VariableDeclarator && node.init && specifierOf(unwrapped(node.init)) === manifest.name;
  return isRequired && node.id.type === T.Identifier ? [node.id.name] : [];
}

/** The preset that `plugin.configs.strict` or `'plugin:kafka-transactions/strict'` names. */
function presetNameOf(node: TSESTree.Node, isPlugin: (node: TSESTree.Node) => boolean): string | undefined {
  if (node.type !== T.MemberExpression) {
    return literalOf(node)?.split(PREFIX)[1];
  }
  const configs = unwrapped(node.object);
  if (configs.type !== T.MemberExpression || memberName(configs) !== 'configs') {
    return undefined;
  }
  // Other plugins have presets with the same names. A call may load the plugin by its path.
  const owner = unwrapped(configs.object);
  const mayLoadPlugin = owner.type === T.CallExpression || owner.type === T.AwaitExpression;
  return mayLoadPlugin || isPlugin(owner) ? memberName(node) : undefined;
}

function severityOf(entry: TSESTree.Node): RuleEntry['severity'] {
  const level = literalOf(elementsOf(entry)[0]);
  if (level === 'error' || level === '2') {
    return 'error';
  }
  return level === 'warn' || level === '1' ? 'warn' : 'off';
}

/** Whether a property is an entry of `plugins: { … }`. Its grandparent is then the `plugins` property. */
const isInPlugins = ({ ancestors }: ConfigNode): boolean => propertyNameOf(ancestors.at(-2)) === 'plugins';

const hasOnlyFingerprint = (settings: TSESTree.Node): boolean =>
  settings.type === T.ObjectExpression &&
  settings.properties.every((field) => propertyNameOf(field) === 'fingerprint');

export function configContentsOf(nodes: readonly ConfigNode[]): ConfigContents {
  const variables = nodes.flatMap(({ node }) => pluginVariablesOf(node));
  const isPlugin = (node: TSESTree.Node): boolean =>
    node.type === T.Identifier ? variables.includes(node.name) : specifierOf(node) === manifest.name;
  const properties = nodes.flatMap((at) =>
    at.node.type === T.Property
      ? { at, key: propertyNameOf(at.node) ?? '', value: unwrapped(at.node.value) }
      : [],
  );
  return {
    strings: nodes.flatMap(({ node }) => literalOf(node) ?? []),
    imports: nodes.flatMap(({ node }) => specifierOf(node) ?? []),
    extended: properties
      .filter(({ key }) => key === 'extends')
      .flatMap(({ value }) => elementsOf(value))
      .flatMap((element) => literalOf(element) ?? []),
    keys: new Set(properties.map(({ key }) => key)),
    aliases: properties
      .filter(({ at, key, value }) => isInPlugins(at) && key !== NAMESPACE && isPlugin(value))
      .map(({ key }) => key),
    presets: nodes.flatMap((at): PresetUse[] => {
      const [, name, suffix] = PRESET_NAME.exec(presetNameOf(at.node, isPlugin) ?? '') ?? [];
      return name === 'strict' || name === 'recommended' ? [{ at, name, isTypeChecked: !!suffix }] : [];
    }),
    rules: properties
      .filter(({ key }) => key.startsWith(PREFIX))
      .map(({ at, key, value }) => ({ at, rule: key.slice(PREFIX.length), severity: severityOf(value) })),
    hasSettings: properties.some(
      ({ at, key, value }) => key === NAMESPACE && !isInPlugins(at) && !hasOnlyFingerprint(value),
    ),
  };
}

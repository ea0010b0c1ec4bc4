/*
 * Tells which of the compilers' helpers a node calls. A helper that is not named here is executed, or else
 * reported as unread.
 */
import { AST_NODE_TYPES as T, type TSESTree } from '../../../../support/syntax/estree.ts';
import { lastNameOf } from '../../../../support/syntax/static-name.ts';

/**
 * The helpers of SWC, Babel, Oxc and Rollup, in lower case without underscores, and the helper of tsc or
 * esbuild that each equals.
 */
const EQUIVALENTS: ReadonlyMap<string, string> = new Map([
  ['tsdecorate', '__decorate'],
  ['tsmetadata', '__metadata'],
  ['tsparam', '__param'],
  ['applydecorateddescriptor', '__applyDecoratedDescriptor'],
  ['asynctogenerator', '__asyncToGenerator'],
  ['asynciterator', '__asyncValues'],
  ['defineproperty', '__publicField'],
  ['objectspread', '__spreadValues'],
  ['objectspreadprops', '__spreadProps'],
  ['objectwithoutproperties', '__rest'],
  ['exportstar', '__exportStar'],
  ['classprivatefieldinit', '__privateInit'],
  ['classprivatefieldinitspec', '__privateAdd'],
  ['classprivatefieldget', '__privateGet'],
  ['classprivatefieldset', '__privateSet'],
]);

/**
 * The variable through which a helper is called: `_name` in `_name()`, and in `_name._()` or
 * `_name.default()` if it is required.
 */
function variableOf(callee: TSESTree.Node): string | undefined {
  const isRequired = callee.type === T.MemberExpression && /^(?:_|default)$/.test(lastNameOf(callee) ?? '');
  const variable = isRequired ? callee.object : callee;
  return variable.type === T.Identifier && /^_(?!_)/.test(variable.name) ? variable.name : undefined;
}

/**
 * The name of the called function, without the suffix by which a bundler tells copies apart: `__awaiter` for
 * `tslib_1.__awaiter$1()`.
 */
export function helperOf(node: TSESTree.Node | undefined): string | undefined {
  if (node?.type !== T.CallExpression) {
    return undefined;
  }
  const key =
    variableOf(node.callee)
      ?.replace(/[_$\d]/g, '')
      .toLowerCase() ?? '';
  if (key.startsWith('interop')) {
    return '__importStar';
  }
  return EQUIVALENTS.get(key) ?? lastNameOf(node.callee)?.replace(/\$?\d+$/, '');
}

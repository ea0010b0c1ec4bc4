import { isBuiltin } from 'node:module';
import { onceByKey, oncePer } from '../../cache/memoize.js';
import { isClientPackage } from '../../clients/packages.js';
import { LIBRARIES } from '../../models/libraries/index.js';
import { readSource } from '../../modules/file-system.js';
import { enclosingFunction, topLevelOf } from '../../syntax/enclosing.js';
import { AST_NODE_TYPES as T } from '../../syntax/estree.js';
import { importedFrom } from '../../syntax/imported-from.js';
import { isWritten } from '../../syntax/usage.js';
import { globalPathOf } from '../../syntax/variables.js';
import { nodesIn } from '../../syntax/walk.js';
import type { FixContext } from '../candidate.js';
import { isCommonJsExport } from '../verification/relevant-text.js';

const isKnownPackage = (specifier: string): boolean =>
  isBuiltin(specifier) ||
  isClientPackage(specifier) ||
  LIBRARIES.some(({ exports }) => Object.keys(exports).some((name) => name.startsWith(`${specifier}:`)));

/** Whether loading a module is shown to have no effect: it is a known package, or a file that only declares and exports. */
export const isPureModule = oncePer((context: FixContext) =>
  onceByKey((specifier: string) => onlyDeclares(context, specifier)),
);

function onlyDeclares({ analysis, parse }: FixContext, specifier: string): boolean {
  const file = analysis.fileOf(specifier);
  const text = file && readSource(file);
  const source = text && parse(text);
  if (!source) return isKnownPackage(specifier);
  return nodesIn(source, source.ast).every((node) => {
    if (enclosingFunction(node)) return true;
    if ('source' in node && node.source)
      return node.source.type === T.Literal && isKnownPackage(String(node.source.value));
    if (node.type === T.CallExpression && globalPathOf(source, node.callee) === 'require')
      return isKnownPackage(importedFrom(source, node) ?? '');
    if ('callee' in node)
      return ['Set', 'Map', 'Object.freeze'].includes(globalPathOf(source, node.callee) ?? '');
    return isWritten(node) ? isCommonJsExport(source, topLevelOf(node)) : node.type !== T.Decorator;
  });
}

/*
 * Recognises a producer that stays in its file. After `createLogger({ producer })` or `return producer`,
 * unseen code may send into the transaction, and the restart would discard that record.
 */
import { dirname } from 'node:path';
import { foldersUpTo } from '../../analysis/project/file-system.ts';
import { dependenciesIn, splitSpecifier } from '../../analysis/project/resolution/manifest.ts';
import { installedFolderOf, isOwnPath } from '../../analysis/project/resolution/packages.ts';
import { resolveSpecifier } from '../../analysis/project/resolution/resolver.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { importedFrom } from '../../support/syntax/imported-from.ts';
import { isCalled } from '../../support/syntax/usage.ts';
import type { FixContext } from '../candidate.ts';
import type { ObjectFlow } from '../preconditions/object-flow.ts';
import type { FileLocation } from '../target.ts';
import { isJavaCall } from './java-api.ts';

/** Whether the file gets a producer from a package, and only calls the Java client's methods on it. */
export const isOwnProducer = (context: FixContext, { origins, uses }: ObjectFlow): boolean =>
  origins.every((origin) => comesFromPackage(context, origin)) && uses.every(isJavaReceiver);

/** `new KafkaProducer(…)` or `createProducer(…)`. The project's own class may wrap a shared producer. */
function comesFromPackage({ sourceCode, location }: FixContext, origin: TSESTree.Node): boolean {
  const specifier = 'callee' in origin ? importedFrom(sourceCode, origin.callee) : undefined;
  return specifier !== undefined && isDependency(specifier, location);
}

/** Whether a specifier names a declared or installed package. Any other may be a bundler's alias. */
function isDependency(specifier: string, { file, root }: FileLocation): boolean {
  const name = splitSpecifier(specifier)?.name;
  const target = resolveSpecifier(specifier, file, root);
  if (name === undefined || target.kind === 'unresolved') return false;
  if (target.kind === 'file') return !isOwnPath(target.file, root);

  const isDeclared = [...foldersUpTo(dirname(file), root)].some((folder) => dependenciesIn(folder).has(name));
  return isDeclared || installedFolderOf(name, dirname(file)) !== undefined;
}

/** Whether an expression is the `producer` of a call such as `producer.send(record)`. */
function isJavaReceiver(use: TSESTree.Node): boolean {
  const { parent: method } = use;
  if (method?.type !== T.MemberExpression || method.object !== use || !isCalled(method)) return false;
  return method.parent.type === T.CallExpression && isJavaCall(method.parent);
}

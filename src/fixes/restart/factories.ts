/*
 * Tells a package's factory from a function that may return one producer to several callers:
 *
 *   export const createProducer = (settings) => new Producer(settings);
 *   export const getProducer = (settings) => (shared ??= new Producer(settings));
 */
import { dirname } from 'node:path';
import { readSource } from '../../analysis/project/file-system.js';
import { splitSpecifier } from '../../analysis/project/resolution/manifest.js';
import { installedFolderOf } from '../../analysis/project/resolution/packages.js';
import { builtPathsOf } from '../../analysis/project/resolution/resolver.js';
import { findByPath, findFirst } from '../../analysis/project/resolution/source-paths.js';
import { contains, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { hasType, isFunction, type FunctionNode } from '../../support/syntax/node-kinds.js';
import { lastNameOf } from '../../support/syntax/static-name.js';
import { resolved } from '../../support/syntax/variables.js';
import { nodesIn } from '../../support/syntax/walk.js';
import { importedNameOf } from '../calls.js';
import type { FixContext, Source } from '../candidate.js';
import { holderIn } from '../preconditions/possible-callers.js';
import { allNodesOf } from './references.js';

/** `createProducer()` and `kafka.producer()`, but not `getProducer()` or `pool.acquire()`. */
const FACTORY_NAME = /^(?:producer|(?:create|make|new)(?!.*(?:Shared|Cached|Singleton))\w*)$/;

/** An installed package must show the function in its entry file. Otherwise there is only its name. */
export function isFactory(context: FixContext, callee: TSESTree.Node, specifier: string): boolean {
  const name = lastNameOf(importedNameOf(context.sourceCode, callee) ?? callee) ?? '';
  const request = splitSpecifier(specifier);
  const folder = request && installedFolderOf(request.name, dirname(context.location.file));
  if (!request || folder === undefined) return FACTORY_NAME.test(name);

  const text = entryTextOf(folder, request.subpath);
  const entry = text?.includes(name) ? context.parse(text) : undefined;
  if (!entry) return false;
  const definitions = functionsNamed(entry, name);
  return definitions.length > 0 && definitions.every((fn) => returnsNewObject(entry, fn));
}

function entryTextOf(folder: string, subpath: string): string | undefined {
  const paths = (['import', 'require'] as const).flatMap((mode) => builtPathsOf(folder, subpath, { mode }));
  const file = findFirst(paths, findByPath);
  return file && readSource(file);
}

const functionsNamed = (source: Source, name: string): FunctionNode[] =>
  allNodesOf(source)
    .filter(isFunction)
    .filter((fn) => lastNameOf(holderIn(fn.parent) ?? fn.id ?? fn) === name);

function returnsNewObject(source: Source, fn: FunctionNode): boolean {
  const returned = nodesIn(source, fn.body).flatMap((node) =>
    node.type === T.ReturnStatement && enclosingFunction(node) === fn ? (node.argument ?? node) : [],
  );
  return (fn.body.type === T.BlockStatement ? returned : [fn.body])
    .map((result) => resolved(source, result))
    .every((value) => contains(fn, value) && hasType(value, [T.NewExpression, T.ObjectExpression]));
}

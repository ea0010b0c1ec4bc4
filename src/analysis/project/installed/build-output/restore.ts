/*
 * Undoes what a compiler does to a source file, for targets from ES2016 on. The rest of the analysis then
 * sees the syntax that the author wrote. Only the tree changes, so each position is still one in the
 * installed file.
 *
 * For example, `__awaiter` becomes `async` again. Other helpers, such as those that define a namespace's
 * getters, are executed.
 */
import { basename } from 'node:path';
import type { TSESTree } from '../../../../support/syntax/estree.ts';
import {
  restoreArguments,
  restoreAsync,
  restoreForAwait,
  restoreSelfReplacement,
} from './async-functions.ts';
import { restoreBundledModules, restoreEnum } from './declarations.ts';
import { restoreDecorators } from './decorators.ts';
import { restoreHelperCall } from './helper-calls.ts';
import { restoreModuleSyntax } from './module-syntax.ts';
import { rewrite } from './nodes.ts';
import { restoreOperator, restoreOptionalCall } from './operators.ts';

const REWRITES = [
  restoreHelperCall,
  restoreAsync,
  restoreArguments,
  restoreSelfReplacement,
  restoreForAwait,
  restoreOperator,
  restoreOptionalCall,
  restoreEnum,
];

export function restoreSourceSyntax(program: TSESTree.Program, text: string, file: string): void {
  rewrite(program, (node) => REWRITES.reduce((current, restore) => restore(current) ?? current, node));
  restoreModuleSyntax(program, `./${basename(file)}`);
  restoreBundledModules(program);
  if (/decorate/i.test(text)) restoreDecorators(program);
}

import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { walk } from './bindings.js';
import { memberName, staticName, unwrapped, type FunctionNode } from './syntax.js';
import type { Origins } from './origins.js';

/** Where a file uses and calls its own functions. */
export class Callers {
  constructor(private readonly origins: Origins) {}

  /** A function itself, and every mention of its name. */
  usesOf(fn: FunctionNode): readonly TSESTree.Node[] {
    const { parent } = fn;
    const name = parent.type === T.VariableDeclarator ? parent.id : fn.id;
    const variable = name ? this.origins.bindings.variableOf(name) : undefined;
    return [fn, ...(variable?.references.map(({ identifier }) => identifier) ?? [])];
  }

  /** As {@link usesOf}; of a method, every member of its name, whosever that is. */
  mentionsOf(fn: FunctionNode): readonly TSESTree.Node[] {
    const { parent } = fn;
    if (parent.type !== T.MethodDefinition && parent.type !== T.PropertyDefinition) return this.usesOf(fn);
    const name = staticName(parent.key, parent.computed);
    return this.origins.index.members.filter((node) => name !== undefined && memberName(node) === name);
  }

  /** Calls of a function by its name, when every use of the name is a call; undefined when unseen code can call it. */
  callsOf(fn: FunctionNode): readonly TSESTree.CallExpression[] | undefined {
    const declared =
      fn.type === T.FunctionDeclaration
        ? fn.id
        : fn.parent.type === T.VariableDeclarator && fn.parent.id.type === T.Identifier
          ? fn.parent.id
          : undefined;
    if (!declared) return undefined;
    const variable = this.origins.bindings.variableOf(declared);
    if (!variable || this.origins.exports.isExported(variable)) return undefined;
    const calls: TSESTree.CallExpression[] = [];
    for (const reference of variable.references) {
      if (reference.init === true || !reference.isRead()) continue;
      const parent = reference.identifier.parent;
      if (parent.type !== T.CallExpression || parent.callee !== reference.identifier) return undefined;
      calls.push(parent);
    }
    return calls;
  }

  /** Whether a function has its name only to be given to one call: it is as if it stood there. */
  isNamedCallback(fn: FunctionNode): boolean {
    const name = fn.parent.type === T.VariableDeclarator ? fn.parent.id : fn.id;
    const variable = name ? this.origins.bindings.variableOf(name) : undefined;
    if (!variable || this.origins.exports.isExported(variable)) return false;
    const [use, ...others] = variable.references.filter((reference) => reference.isRead());
    return (
      others.length === 0 &&
      use?.identifier.parent.type === T.CallExpression &&
      use.identifier.parent.callee !== use.identifier
    );
  }

  /** The calls of a function within itself. */
  selfCallsOf(fn: FunctionNode): readonly TSESTree.CallExpression[] {
    const inside = (node: TSESTree.Node): boolean =>
      node.range[0] >= fn.range[0] && node.range[1] <= fn.range[1];
    const calls: TSESTree.CallExpression[] = [];
    const { parent } = fn;
    const name =
      fn.type === T.FunctionDeclaration
        ? fn.id
        : parent.type === T.VariableDeclarator && parent.id.type === T.Identifier
          ? parent.id
          : fn.type === T.FunctionExpression
            ? fn.id
            : null;
    const variable = name ? this.origins.bindings.variableOf(name) : undefined;
    for (const { identifier } of variable?.references ?? []) {
      const use = identifier.parent;
      if (inside(identifier) && use.type === T.CallExpression && use.callee === identifier) calls.push(use);
    }
    if (parent.type === T.MethodDefinition || parent.type === T.PropertyDefinition) {
      const method = staticName(parent.key, parent.computed);
      walk(fn.body, this.origins.sourceCode.visitorKeys, (node) => {
        if (node.type !== T.CallExpression) return;
        const callee = unwrapped(node.callee);
        if (
          callee.type === T.MemberExpression &&
          callee.object.type === T.ThisExpression &&
          memberName(callee) === method
        )
          calls.push(node);
      });
    }
    return calls;
  }

  /** The `new` in the file by which a constructor is called, and whether code out of view may call it, too. */
  constructionsOf({ parent }: FunctionNode): { calls: TSESTree.NewExpression[]; isOpen: boolean } {
    const calls: TSESTree.NewExpression[] = [];
    if (parent.type !== T.MethodDefinition || parent.kind !== 'constructor') return { calls, isOpen: true };
    const cls = parent.parent.parent;
    const names = cls.parent.type === T.VariableDeclarator ? [cls, cls.parent] : [cls];
    const variables = names.flatMap(
      (node) => this.origins.sourceCode.scopeManager?.getDeclaredVariables(node) ?? [],
    );
    let isOpen = variables.some((variable) => this.origins.exports.isExported(variable));
    for (const { identifier, init, isTypeReference } of variables.flatMap(({ references }) => references)) {
      const use = identifier.parent;
      if (use.type === T.NewExpression && use.callee === identifier) calls.push(use);
      else if (init !== true && !isTypeReference && use.type !== T.BinaryExpression) isOpen = true;
    }
    return { calls, isOpen };
  }
}

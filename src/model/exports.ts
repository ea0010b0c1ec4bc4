import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { isClass, isFunction, memberName, staticName, unwrapped } from './syntax.js';
import { type Value } from './value.js';
import type { Origins } from './origins.js';

type Variable = TSESLint.Scope.Variable;

/** What a file hands out to others, as a module of either kind. */
export class Exports {
  readonly #exportedNames = new Set<string>();

  constructor(private readonly origins: Origins) {}

  /** Notes the names that are handed out; before anything is asked. */
  survey(): void {
    const { assignments, modules } = this.origins.index;
    for (const { left, right } of assignments)
      if (left.type === T.MemberExpression && memberName(left) !== undefined && this.#isModuleExports(left))
        this.#exportValue(right);
    for (const node of modules) {
      if (node.type === T.ExportNamedDeclaration) this.#surveyExport(node);
      else if (node.type === T.ExportDefaultDeclaration) this.#exportValue(node.declaration);
    }
  }

  #surveyExport({ specifiers, declaration }: TSESTree.ExportNamedDeclaration): void {
    for (const specifier of specifiers) {
      if (specifier.local.type === T.Identifier) this.#exportedNames.add(specifier.local.name);
    }
    if (declaration?.type === T.VariableDeclaration) {
      for (const declarator of declaration.declarations) {
        if (declarator.id.type === T.Identifier) this.#exportedNames.add(declarator.id.name);
        else if (declarator.id.type === T.ObjectPattern) {
          for (const p of declarator.id.properties) {
            if (p.type === T.Property && p.value.type === T.Identifier) this.#exportedNames.add(p.value.name);
          }
        }
      }
    } else if (declaration && 'id' in declaration && declaration.id?.type === T.Identifier) {
      this.#exportedNames.add(declaration.id.name);
    }
  }

  #isModuleExports(left: TSESTree.MemberExpression): boolean {
    let at: TSESTree.Node = left;
    while (at.type === T.MemberExpression && !isExportsObject(at)) at = at.object;
    return isExportsObject(at);
  }

  /**
   * The function or class that the file hands out under a name, where it reads that name again: `exports.run()`, `module.exports.run()`.
   *
   * @param node - Any member.
   * @returns It; undefined for any other member, and for a name that is given anew.
   */
  exportedAs(node: TSESTree.MemberExpression): Value | undefined {
    const name = memberName(node);
    if (name === undefined || !isExportsObject(unwrapped(node.object))) return undefined;
    const given = this.#exportedUnder().get(name) ?? [];
    const [only] = given;
    const value = only && given.length === 1 ? this.origins.valueOf(only) : undefined;
    return value?.kind === 'function' || value?.kind === 'class' ? value : undefined;
  }

  #exported: ReadonlyMap<string, readonly TSESTree.Node[]> | undefined;
  /** What `module.exports = {...}`, `exports.a = ...` and `module.exports.a = ...` hand out, by name. */
  #exportedUnder(): ReadonlyMap<string, readonly TSESTree.Node[]> {
    if (this.#exported) return this.#exported;
    const exported = new Map<string, TSESTree.Node[]>();
    const add = (name: string | undefined, node: TSESTree.Node): void => {
      if (name !== undefined) exported.set(name, [...(exported.get(name) ?? []), node]);
    };
    for (const { left, right } of this.origins.index.assignments) {
      if (left.type !== T.MemberExpression) continue;
      if (isExportsObject(left)) {
        const value = unwrapped(right);
        if (value.type !== T.ObjectExpression) continue;
        for (const property of value.properties)
          if (property.type === T.Property) add(staticName(property.key, property.computed), property.value);
      } else if (isExportsObject(left.object)) add(memberName(left), right);
    }
    return (this.#exported = exported);
  }

  #exportValue(node: TSESTree.Node): void {
    const value = unwrapped(node);
    if (value.type === T.Identifier) this.#exportedNames.add(value.name);
    if ((isFunction(value) || isClass(value)) && value.id) this.#exportedNames.add(value.id.name);
    if (value.type === T.ObjectExpression) {
      for (const property of value.properties) {
        if (property.type === T.Property) this.#exportValue(property.value);
      }
    }
  }

  /** Whether code outside of the file can reach a variable. */
  isExported(variable: Variable): boolean {
    if (this.origins.bindings.isLocal(variable)) return variable.defs.some(({ node }) => isOfNamespace(node));
    return this.#exportedNames.has(variable.name);
  }
}

/** Whether a node is `exports` or `module.exports`. */
const isExportsObject = (node: TSESTree.Node): boolean =>
  node.type === T.Identifier
    ? node.name === 'exports'
    : node.type === T.MemberExpression &&
      node.object.type === T.Identifier &&
      node.object.name === 'module' &&
      memberName(node) === 'exports';

/** Whether a declaration is one that a namespace exports. */
function isOfNamespace({ type, parent }: TSESTree.Node): boolean {
  const statement = type === T.VariableDeclarator ? parent.parent : parent;
  return (
    statement?.type === T.ExportNamedDeclaration && (statement.parent.type as string) === 'TSModuleBlock'
  );
}

import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import {
  parametersOf,
  memberName,
  type FunctionNode,
  enclosingClass,
  isFunction,
  staticName,
  wrapped,
  unwrapped,
} from './syntax.js';
import { isAddedTo } from '../syntax/usage.js';

export { isAddedTo, isMutator, isWritten } from '../syntax/usage.js';
export { someNode, walk } from '../syntax/walk.js';

type Variable = TSESLint.Scope.Variable;

/** The names of a file: which variable an identifier stands for, and which variables belong to which function. */
export class Bindings {
  /** The number of each identifier's variable, by where the identifier begins; 0 for any other place. */
  readonly #byPlace: Uint32Array;
  readonly #numbered: (Variable | undefined)[] = [undefined];
  readonly #owned = new Map<TSESTree.Node, Variable[]>();
  /** The variables that the file declares. */
  readonly declared: Variable[] = [];
  readonly #ids = new Map<object, string>();
  readonly #things: object[] = [];

  constructor(readonly sourceCode: Readonly<TSESLint.SourceCode>) {
    const byPlace = new Uint32Array(sourceCode.text.length + 1);
    this.#byPlace = byPlace;
    for (const scope of sourceCode.scopeManager?.scopes ?? []) {
      for (const variable of variablesOf(scope)) {
        const { identifiers, references } = variable;
        // The language's own, of which there are very many, matter where they are used.
        if (identifiers.length === 0 && references.length === 0) continue;
        const number = this.#numbered.push(variable) - 1;
        for (const { identifier } of references) byPlace[identifier.range[0]] = number;
        if (identifiers.length === 0) continue;
        this.declared.push(variable);
        for (const { range } of identifiers) byPlace[range[0]] = number;
        const owner = scope.variableScope.block;
        const owned = this.#owned.get(owner);
        if (owned) owned.push(variable);
        else this.#owned.set(owner, [variable]);
      }
    }
  }

  /** A short identifier of a node or variable, the same for the same one. */
  idOf(thing: object): string {
    let id = this.#ids.get(thing);
    if (id === undefined) {
      id = String(this.#ids.size);
      this.#ids.set(thing, id);
      this.#things.push(thing);
    }
    return id;
  }

  /** The node or variable that has an identifier. */
  thingOf(id: string): object | undefined {
    return this.#things[Number(id)];
  }

  variableOf(identifier: TSESTree.Node): Variable | undefined {
    return identifier.type === T.Identifier || identifier.type === T.JSXIdentifier
      ? this.#numbered[this.#byPlace[identifier.range[0]] ?? 0]
      : undefined;
  }

  /** The variables declared in a function, not counting functions inside it. */
  ownedBy(fn: FunctionNode): readonly Variable[] {
    return this.#owned.get(fn) ?? [];
  }

  readonly #capturedBy = new Map<FunctionNode, readonly Variable[]>();
  /** The variables of enclosing functions that a function reads and that nobody assigns after their declaration. */
  capturedBy(fn: FunctionNode): readonly Variable[] {
    const known = this.#capturedBy.get(fn);
    if (known) return known;
    const captured = new Set<Variable>();
    const scope = this.sourceCode.scopeManager?.acquire(fn);
    for (const reference of scope?.through ?? []) {
      const variable = reference.resolved;
      if (variable && this.isLocal(variable) && !this.isChanged(variable)) captured.add(variable);
    }
    const list = [...captured];
    this.#capturedBy.set(fn, list);
    return list;
  }

  /** Declared inside a function. */
  isLocal(variable: Variable): boolean {
    const type = variable.scope.variableScope.type as string;
    return type !== 'module' && type !== 'global';
  }

  readonly #reassigned = new Map<Variable, boolean>();
  /** Assigned to elsewhere than where it is declared. */
  isReassigned(variable: Variable): boolean {
    let known = this.#reassigned.get(variable);
    if (known === undefined) {
      known = variable.references.some((reference) => reference.isWrite() && reference.init !== true);
      this.#reassigned.set(variable, known);
    }
    return known;
  }

  readonly #changed = new Map<Variable, boolean>();
  /** Assigned to elsewhere than where it is declared, or what it holds is added to in place, under whatever name. */
  isChanged(variable: Variable): boolean {
    let known = this.#changed.get(variable);
    if (known === undefined) {
      known = this.isReassigned(variable) || variable.references.some((r) => this.isAddedToAt(r.identifier));
      this.#changed.set(variable, known);
    }
    return known;
  }

  /** Whether what an expression gives is changed in place, there or under the name that it gets there. */
  isAddedToAt(node: TSESTree.Node, asked?: Set<Variable>): boolean {
    const alias = this.aliasOf(wrapped(node));
    if (!alias) return isAddedTo(node);
    if (asked?.has(alias) === true) return false;
    const all = (asked ?? new Set<Variable>()).add(alias);
    return alias.references.some(({ identifier }) => this.isAddedToAt(identifier, all));
  }

  /** The only expression that a variable is ever given: by its declaration, or by one assignment in the same block. */
  initialiserOf(variable: Variable | undefined): TSESTree.Node | undefined {
    const declarator = variable?.defs[0]?.node;
    if (!variable || declarator?.type !== T.VariableDeclarator || declarator.id.type !== T.Identifier)
      return undefined;
    if (declarator.init) return this.isReassigned(variable) ? undefined : declarator.init;
    const [write, ...others] = variable.references.filter((reference) => reference.isWrite());
    const assignment = write?.identifier.parent;
    if (others.length > 0 || assignment?.type !== T.AssignmentExpression || assignment.operator !== '=')
      return undefined;
    return assignment.parent.parent === declarator.parent.parent ? assignment.right : undefined;
  }

  /** The expression that a name stands for, where it has only one; any other expression itself. */
  spelledOut(node: TSESTree.Node): TSESTree.Node {
    return unwrapped(this.initialiserOf(this.variableOf(unwrapped(node))) ?? node);
  }

  /** The variable that gets what an expression gives: by its declaration, or as a parameter of a function or method of the file. */
  aliasOf(node: TSESTree.Node): Variable | undefined {
    const { parent } = node;
    if (parent?.type === T.VariableDeclarator)
      return parent.init === node ? this.variableOf(parent.id) : undefined;
    if (parent?.type !== T.CallExpression || parent.callee === node) return undefined;
    const called = this.#declarationOf(parent.callee);
    if (!called || !isFunction(called)) return undefined;
    const parameter = parametersOf(called)[parent.arguments.findIndex((argument) => argument === node)];
    return parameter && this.variableOf(parameter.type === T.AssignmentPattern ? parameter.left : parameter);
  }

  /** What `name` or `this.name` is declared as. */
  #declarationOf(node: TSESTree.Node): TSESTree.Node | null | undefined {
    if (node.type === T.MemberExpression && node.object.type === T.ThisExpression) {
      const element = enclosingClass(node)?.body.body.find(
        (one) => 'key' in one && staticName(one.key, one.computed) === memberName(node),
      );
      return element && 'value' in element ? element.value : undefined;
    }
    const [definition] = this.variableOf(node)?.defs ?? [];
    if (definition?.node.type === T.VariableDeclarator) return definition.node.init;
    return (definition?.type as string | undefined) === 'FunctionName' ? definition?.node : undefined;
  }

  readonly #shared = new Map<Variable, boolean>();
  /** Read or written by a function inside the one that declares it. */
  isCaptured(variable: Variable): boolean {
    let known = this.#shared.get(variable);
    if (known === undefined) {
      known = variable.references.some((r) => r.from.variableScope !== variable.scope.variableScope);
      this.#shared.set(variable, known);
    }
    return known;
  }
}

/**
 * The variables of a scope that may matter. Around a module there are only the language's own, over a thousand with TypeScript: of
 * these, those that it uses.
 */
function variablesOf({ block, childScopes, variables }: TSESLint.Scope.Scope): Iterable<Variable> {
  const [inner] = childScopes;
  if (block.type !== T.Program || inner?.block !== block) return variables;
  const used = new Set<Variable>();
  for (const { resolved } of inner.through) if (resolved) used.add(resolved);
  return used;
}

/** Visits what belongs to a function itself, not to functions inside it. */
export function walkOwn(
  body: TSESTree.Node,
  keys: Readonly<Record<string, readonly string[] | undefined>>,
  visit: (node: TSESTree.Node) => void,
): void {
  const stack: TSESTree.Node[] = [body];
  for (let at = stack.pop(); at; at = stack.pop()) {
    visit(at);
    for (const key of keys[at.type] ?? []) {
      const child = (at as unknown as Record<string, unknown>)[key];
      for (const item of Array.isArray(child) ? (child as unknown[]) : [child]) {
        if (
          typeof item === 'object' &&
          item !== null &&
          'type' in item &&
          !isFunction(item as TSESTree.Node)
        ) {
          stack.push(item as TSESTree.Node);
        }
      }
    }
  }
}

import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { isFunction } from '../../../src/support/syntax/node-kinds.ts';
import { childrenOf } from '../../../src/support/syntax/walk.ts';

type Node = TSESTree.Node;

/** Gives another text for a node that does the same; undefined where it does not apply. */
export type Refactoring = (node: Node, file: Rewriter) => string | undefined;

/** Prints a file with a refactoring made wherever it applies. */
export class Rewriter {
  readonly #declarations: string[] = [];
  #names = 0;

  readonly source: TSESLint.SourceCode;
  readonly isTypeScript: boolean;
  private readonly refactoring: Refactoring;

  constructor(source: TSESLint.SourceCode, isTypeScript: boolean, refactoring: Refactoring) {
    this.source = source;
    this.isTypeScript = isTypeScript;
    this.refactoring = refactoring;
  }

  /** The whole file, refactored. */
  text(): string {
    const { ast, text } = this.source;
    const body = text.slice(0, ast.range[0]) + this.print(ast) + text.slice(ast.range[1]);
    return body.replace(/^(#!.*\n)?/, (shebang) => shebang + this.#declarations.join(''));
  }

  /** A node's text, refactored. */
  print(node: Node): string {
    return this.refactoring(node, this) ?? this.within(node);
  }

  /** Nodes one after the other. */
  all(nodes: readonly Node[], separator = '\n'): string {
    return nodes.map((node) => this.print(node)).join(separator);
  }

  /** A node as it is with its parts refactored, and with `text` in the place of `replaced`. */
  within(node: Node, replaced?: Node, text = ''): string {
    if (node === replaced) return text;
    let printed = '';
    let [at] = node.range;
    const parts = this.#parts(node).flatMap((part) => [...decoratorsBefore(part), part]);
    for (const part of parts.sort((a, b) => a.range[0] - b.range[0] || b.range[1] - a.range[1])) {
      // The key and the value of `{ a }` are the same text.
      if (part.range[0] < at) continue;
      printed += this.source.text.slice(at, part.range[0]);
      printed += replaced && isIn(replaced, part) ? this.within(part, replaced, text) : this.print(part);
      at = part.range[1];
    }
    return printed + this.source.text.slice(at, node.range[1]);
  }

  /** A name that the file does not have. */
  fresh(stem: string): string {
    return `${stem}_${++this.#names}`;
  }

  /** Puts a declaration at the top of the file. */
  declare(text: string): void {
    this.#declarations.push(`${text}\n`);
  }

  /** Whether a node of one of the types stands in a node, functions inside it included. */
  has(node: Node, ...types: T[]): boolean {
    return types.includes(node.type) || this.#parts(node).some((part) => this.has(part, ...types));
  }

  /** The same without the functions inside it. */
  hasOwn(node: Node, ...types: T[]): boolean {
    if (node.type === T.ForOfStatement && node.await && types.includes(T.AwaitExpression)) return true;
    return (
      types.includes(node.type) ||
      this.#parts(node).some((part) => !isFunction(part) && this.hasOwn(part, ...types))
    );
  }

  /** The uses in a node of local variables from around it. */
  borrowedBy(node: Node): TSESLint.Scope.Reference[] {
    return (this.source.scopeManager?.scopes ?? [])
      .flatMap(({ references }) => references)
      .filter(({ identifier, resolved }) => {
        const declared = resolved?.identifiers[0];
        return (
          declared !== undefined &&
          isIn(identifier, node) &&
          !isIn(declared, node) &&
          resolved?.scope.block.type !== T.Program
        );
      });
  }

  #parts(node: Node): Node[] {
    return childrenOf(node, this.source.visitorKeys);
  }
}

/** The decorators that stand before `export`, and so outside the range of their statement. */
const decoratorsBefore = (node: Node): Node[] =>
  'declaration' in node && node.declaration?.type === T.ClassDeclaration
    ? childDecoratorsOf(node.declaration).filter(({ range }) => range[0] < node.range[0])
    : [];

/** Only TypeScript's parser sets this field. */
const childDecoratorsOf = ({ decorators = [] }: { decorators?: Node[] }): Node[] => decorators;

const isIn = (inner: Node, outer: Node): boolean =>
  outer.range[0] <= inner.range[0] && inner.range[1] <= outer.range[1];

/* Turns the CommonJS that was compiled from an ES module back into `import` and `export` statements. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../../../support/syntax/estree.ts';
import { calledMethod, memberName, staticName } from '../../../../support/syntax/static-name.ts';
import { requiredSpecifier } from '../../../ir/calls.ts';
import { pathOf } from '../../../ir/names.ts';
import {
  argumentsOf,
  declaredBy,
  expressionOf,
  identifier,
  isVoid,
  identifierOf,
  nodeAt,
  propertiesOf,
  propertyOf,
  returnedBy,
  rewrite,
  stringOf,
  variable,
  type AstNode,
} from './nodes.ts';

/**
 * The variable that a compiler makes up for an imported module: `retry_1`, `import_retry` or `_retry`. No
 * other variable shadows it.
 */
const MODULE_VARIABLE = /^import_|^_|_\d+$/;

/** The helpers of SWC and Babel are recognised by the names of their variables, so those stay. */
const HELPER_MODULE = /^@[\w-]+\/(?:runtime\/)?helpers\//;

/** The `name` of `exports.name`. */
const exportNameOf = (node: AstNode): string | undefined =>
  node.type === T.MemberExpression && identifierOf(node.object) === 'exports' ? memberName(node) : undefined;

/** The value that a statement assigns to `module.exports`. */
function wholeExportOf(node: AstNode | undefined): AstNode | undefined {
  return node?.type === T.AssignmentExpression && pathOf(node.left).join('.') === 'module.exports'
    ? node.right
    : undefined;
}

/** tsc starts a file with `exports.a = exports.b = void 0`. */
const isPlaceholder = (node: AstNode): boolean =>
  node.type === T.AssignmentExpression &&
  exportNameOf(node.left) !== undefined &&
  (isVoid(node.right) || isPlaceholder(node.right));

interface Getter {
  readonly name: string | undefined;
  readonly getter: AstNode | undefined;
}

class ModuleSyntax {
  /** The names of the file's variables, in any scope. */
  readonly #taken = new Set<string | undefined>();
  /** The variable that replaces each `exports.name` and `module_1.name`. */
  readonly #locals = new Map<string, string>();
  /** The specifier of each variable that holds a module. */
  readonly #required = new Map<string | undefined, string>();
  /** The same, including the variables that stay as they are. */
  readonly #modules = new Map<string | undefined, string>();
  readonly #exports = new Map<string, AstNode>();
  readonly #declarations: AstNode[] = [];

  private readonly program: TSESTree.Program;
  private readonly table: string | undefined;

  /**
   * @param table - The variable in which esbuild collects the exports. Undefined for tsc, which assigns to
   *   `exports`.
   */
  constructor(program: TSESTree.Program, table: string | undefined) {
    this.program = program;
    this.table = table;
    rewrite(program, (node) => void this.#taken.add(identifierOf(node)));
  }

  /**
   * The variable for a member of `exports` or of a module. It gets the member's name if that is free, since
   * names identify loggers.
   */
  #localFor(owner: string, name: string): string {
    const path = `${owner}.${name}`;
    const wanted = name === 'default' ? owner.replace(MODULE_VARIABLE, '') : name;
    const local = this.#taken.has(wanted) ? path : wanted;
    this.#taken.add(local);
    this.#locals.set(path, local);
    return local;
  }

  #import(at: AstNode, specifier: string, localName: string, name?: string): void {
    const local = identifier(at, localName);
    const binding =
      name === undefined
        ? nodeAt(at, T.ImportNamespaceSpecifier, { local })
        : nodeAt(at, T.ImportSpecifier, { local, imported: identifier(at, name) });
    const source = nodeAt(at, T.Literal, { value: specifier });
    this.#declarations.push(nodeAt(at, T.ImportDeclaration, { source, specifiers: [binding] }));
  }

  #exportAll(at: AstNode, specifier: string, name?: string): void {
    const source = nodeAt(at, T.Literal, { value: specifier });
    this.#declarations.push(
      nodeAt(at, T.ExportAllDeclaration, { source, exported: name && identifier(at, name) }),
    );
  }

  /**
   * The specifier of the module in `Object.keys(module).forEach(…)`, if that loop copies to `exports`. Babel
   * and Rollup write `export *` so.
   */
  #copiedModule(call: AstNode): string | undefined {
    const [loop] = argumentsOf(call, 'forEach');
    const [source] = argumentsOf(calledMethod(call)?.receiver, 'keys');
    const names = new Set<string | undefined>();
    if (loop && source) {
      rewrite(loop, (node) => void names.add(identifierOf(node)));
    }
    return names.has('exports') ? this.#modules.get(identifierOf(source)) : undefined;
  }

  /** The getters in `Object.defineProperty(exports, 'a', { get })` or `__export(exports, { a: () => a })`. */
  #gettersDefinedBy(call: AstNode, helperArgs: readonly AstNode[]): Getter[] {
    const [target, key, descriptor] = argumentsOf(call, 'defineProperty');
    if (identifierOf(target) === 'exports') {
      return [{ name: stringOf(key), getter: propertyOf(descriptor, 'get') }];
    }

    const [table, getters] = helperArgs;
    if (identifierOf(table) !== (this.table ?? 'exports')) return [];
    return propertiesOf(getters).map(({ key, value }) => ({ name: staticName(key, false), getter: value }));
  }

  /** Records a call that exports something. False for any other node. */
  #takeExportCall(call: AstNode): boolean {
    const args = argumentsOf(call, '__exportStar', '__reExport', '__export', '_export');
    const [star = this.#copiedModule(call)] = args.flatMap((argument) => requiredSpecifier(argument) ?? []);
    if (star !== undefined) this.#exportAll(call, star);

    const getters = this.#gettersDefinedBy(call, args);
    for (const { name, getter } of getters) {
      const value = returnedBy(getter);
      if (name !== undefined && value) this.#exports.set(name, value);
    }
    return star !== undefined || getters.length > 0;
  }

  /** Records a statement such as `const bus_1 = require('./bus')`. True if an `import` replaces it. */
  #takeRequire(statement: AstNode): boolean {
    const { name: declared, init } = declaredBy(statement);
    // SWC writes `const _bus = _export_star(require('./bus'), exports)`.
    const [starred] = argumentsOf(init, '__exportStar');
    const specifier = init && requiredSpecifier(starred ?? init);
    if (specifier === undefined) return false;

    this.#modules.set(declared, specifier);
    if (starred) this.#exportAll(statement, specifier);
    if (declared === undefined || !MODULE_VARIABLE.test(declared) || HELPER_MODULE.test(specifier)) {
      return false;
    }
    this.#required.set(declared, specifier);
    return true;
  }

  /** Records the imports and exports of a top-level statement, and gives what is left of it. */
  #take(statement: AstNode): AstNode[] {
    if (this.#takeRequire(statement)) return [];
    const node = expressionOf(statement);
    if (!node) return [statement];
    // esbuild ends a file with `0 && (module.exports = { … })`.
    if (wholeExportOf(node.type === T.LogicalExpression ? node.right : node)) return [];
    if (isPlaceholder(node) || this.#takeExportCall(node)) return [];

    // The first `exports.name = value` declares the export.
    if (node.type !== T.AssignmentExpression) return [statement];
    const name = exportNameOf(node.left);
    if (name === undefined || this.#exports.has(name)) return [statement];
    const value = identifierOf(node.right);
    const isDeclared = value !== undefined && (value === name || name === 'default');
    const local = isDeclared ? value : this.#localFor('exports', name);
    this.#locals.set(`exports.${name}`, local);
    this.#exports.set(name, identifier(node, local));
    return isDeclared ? [] : [variable(statement, local, node.right)];
  }

  /** Replaces `exports.name` and `module_1.name` with variables, and declares those on first use. */
  readonly #asVariable = (node: AstNode): AstNode | undefined => {
    if (node.type !== T.MemberExpression) return undefined;
    const [owner, name] = [identifierOf(node.object), memberName(node)];
    const specifier = this.#required.get(owner);
    const isExport = owner === 'exports' && this.table === undefined;
    if (owner === undefined || name === undefined || (specifier === undefined && !isExport)) return undefined;
    const known = this.#locals.get(`${owner}.${name}`);
    if (known !== undefined) return identifier(node, known);
    const local = this.#localFor(owner, name);
    if (specifier !== undefined) {
      this.#import(node, specifier, local, name);
    } else {
      this.#declarations.push(variable(node, local));
      this.#exports.set(name, identifier(node, local));
    }
    return identifier(node, local);
  };

  statements(self: string): AstNode[] {
    const { program } = this;
    const body = program.body
      .flatMap((statement) => this.#take(statement))
      .map((statement) => rewrite(statement, this.#asVariable));
    const specifiers = [...this.#exports].map(([name, value]) => {
      let local = rewrite(value, this.#asVariable);
      if (local.type !== T.Identifier) {
        body.push(variable(value, `exports.${name}`, local));
        local = identifier(value, `exports.${name}`);
      }
      return nodeAt(value, T.ExportSpecifier, { local, exported: identifier(value, name) });
    });
    for (const [local = '', specifier] of this.#required) this.#import(program, specifier, local);
    // Node.js gives a default import of CommonJS all of its exports.
    if (!this.#exports.has('default')) this.#exportAll(program, self, 'default');
    return [...this.#declarations, ...body, nodeAt(program, T.ExportNamedDeclaration, { specifiers })];
  }
}

/**
 * Leaves a file as it is if it assigns its own value to `module.exports`: the engine runs hand-written
 * CommonJS.
 *
 * @param self - The specifier with which the file would import itself.
 */
export function restoreModuleSyntax(program: TSESTree.Program, self: string): void {
  const expressions = program.body.map(expressionOf);
  const whole = expressions.map(wholeExportOf).findLast((value) => value !== undefined);
  const table = identifierOf(argumentsOf(whole, '__toCommonJS')[0]);
  const isCompiled = whole
    ? table !== undefined
    : expressions.some(
        (expression) => identifierOf(argumentsOf(expression, 'defineProperty')[0]) === 'exports',
      );
  if (isCompiled) Object.assign(program, { body: new ModuleSyntax(program, table).statements(self) });
}

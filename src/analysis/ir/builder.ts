import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import {
  isConstant,
  type Block,
  type Call,
  type Import,
  type Instruction,
  type IrFunction,
  type Location,
  type Operand,
  type Register,
  type Terminator,
  type Variable,
  type Writer,
} from './instructions.ts';
import type { TypeTag } from './jsdoc.ts';
import type { TypeExpression } from './type-expression.ts';

export const UNDEFINED: Operand = { constant: undefined };

/** The names of a block or a function. */
export interface LexicalScope {
  readonly parent: LexicalScope | undefined;
  readonly variables: Map<string, Variable>;
}

/** How a function is declared, beyond what its node says. */
export interface FunctionOptions {
  readonly name?: string | undefined;
  readonly kind?: IrFunction['kind'];
  readonly isPrivate?: boolean;
  readonly decorators?: IrFunction['decorators'];
  /** Emits the field initialisers of a constructor. */
  readonly initialise?: (builder: Builder) => void;
  /** The JSDoc tags of the variable or the property that holds the function. */
  readonly tags?: readonly TypeTag[];
}

export interface ModuleTables {
  readonly functions: IrFunction[];
  readonly imports: Map<string, Import>;
  readonly exports: Map<string, string | Import>;
  readonly reexports: string[];
  readonly types: Map<string, TypeExpression>;
  readonly propertyWriters: Map<string, Writer[]>;
  readonly aliases: Map<string, Set<string>>;
  readonly privateFields: Set<string>;
}

/**
 * What all functions of a module share. The `lower` members break the recursion between the lowering modules.
 */
export interface ModuleContext extends ModuleTables {
  /** The names that the expression being lowered is assigned to. */
  readonly targets: string[];
  locate(node: TSESTree.Node): Location;
  /** The JSDoc type tags of the comment that precedes a node. */
  tagsOf(node: TSESTree.Node): readonly TypeTag[];
  /** What the type checker knows of an expression. */
  checkedTypeOf(node: TSESTree.Node): TypeExpression | undefined;
  lowerExpression(builder: Builder, node: TSESTree.Node, options?: FunctionOptions): Operand;
  lowerStatements(builder: Builder, nodes: readonly TSESTree.Node[]): void;
}

/** A statement that `break` or `continue` can leave, or a `finally` block that runs on the way out. */
export type Enclosure =
  | {
      readonly kind: 'target';
      readonly labels: readonly string[];
      /** Whether a `break` without a label leaves it. */
      readonly isImplicit: boolean;
      readonly breakTo: Block;
      readonly continueTo?: Block;
    }
  | {
      readonly kind: 'finally';
      readonly body: Block;
      readonly token: Register;
      readonly value: Register;
      readonly exits: ((value: Operand) => void)[];
    };

export function addAlias({ aliases }: ModuleContext, name: string, alias: string): void {
  aliases.getOrInsert(name, new Set()).add(alias);
}

type WithoutTarget<I> = I extends { readonly to: Register } ? Omit<I, 'to'> : never;

/** Emits the blocks of one function. */
export class Builder {
  block: Block;
  handler: Block | undefined;
  readonly enclosures: Enclosure[] = [];
  /** The names that the `try` block of the current `catch` or `finally` block declares. */
  outOfScope: readonly string[] = [];
  /** Emits the field initialisers after `super()`. */
  initialise: ((builder: Builder) => void) | undefined;
  returnType: TypeExpression | undefined;
  /** How many calls have the current expression in their receiver or arguments. */
  operandDepth = 0;
  /** Whether a binding assigns a variable that was declared before. */
  isAssigning = false;
  /** The expression of the current statement whose value is not used. */
  discarded: TSESTree.Node | undefined;
  /** The argument of the current `throw` statement. */
  thrown: TSESTree.Node | undefined;
  readonly #free: Register[] = [];
  readonly #temporaries: Register[] = [];

  readonly module: ModuleContext;
  readonly fn: IrFunction;
  public scope: LexicalScope;

  constructor(module: ModuleContext, fn: IrFunction, scope: LexicalScope) {
    this.module = module;
    this.fn = fn;
    this.scope = scope;
    this.block = this.start(this.newBlock());
  }

  newBlock(): Block {
    return {
      // `start` numbers the block.
      index: -1,
      instructions: [],
      terminator: { op: 'unreachable' },
      handler: undefined,
      isLoopHeader: false,
      isInLoop: false,
    };
  }

  /** Continues in a block. Blocks must be started in source order. */
  start(block: Block): Block {
    block.index = this.fn.blocks.push(block) - 1;
    block.handler = this.handler;
    block.isInLoop = this.enclosures.some((around) => around.kind === 'target' && around.continueTo);
    return (this.block = block);
  }

  /** Ends the current block and continues in `next`, by default an unreachable block. */
  end(terminator: Terminator, next: Block = this.newBlock()): void {
    this.block.terminator = terminator;
    this.start(next);
  }

  /** Falls through into a block. */
  enter(target: Block = this.newBlock()): void {
    this.end({ op: 'jump', target }, target);
  }

  /** A register that is never reused. */
  register(): Register {
    return this.fn.registerCount++;
  }

  /** A register that is free again after the current statement. */
  temporary(): Register {
    const register = this.#free.pop() ?? this.register();
    this.#temporaries.push(register);
    return register;
  }

  /** Runs `lower` and frees the temporaries that it has taken. */
  statement(lower: () => void): void {
    const mark = this.#temporaries.length;
    lower();
    this.#free.push(...this.#temporaries.splice(mark));
  }

  emit(instruction: Instruction): void {
    this.fn.instructionCount++;
    this.block.instructions.push(instruction);
    // A call can have several results; a block boundary lets them join again.
    if (instruction.op === 'call' || instruction.op === 'await') this.enter();
  }

  /** Emits an instruction whose result goes to a new temporary. */
  value(instruction: WithoutTarget<Instruction>): Register {
    const to = this.temporary();
    this.emit(Object.assign(instruction, { to }));
    return to;
  }

  at(node: TSESTree.Node): Location {
    return this.module.locate(node);
  }

  expression(node: TSESTree.Node, options?: FunctionOptions): Operand {
    const { targets } = this.module;
    // In `commit = promisify(p.commitTransaction)`, `commit` becomes an alias of each name on the right.
    // Local variables are left out: what uses them is in the same function anyway. `x = await f()` makes no
    // alias either, because `x` holds a result and not `f` itself.
    const isAlias =
      options?.name !== undefined &&
      (this.fn.depth === 0 || !this.scope.variables.has(options.name)) &&
      node.type !== T.AwaitExpression;
    if (isAlias) targets.push(options.name);
    const value = this.module.lowerExpression(this, node, options);
    if (isAlias) targets.pop();
    return value;
  }

  /** Emits a primitive operation, such as `+` or `typeof`. */
  prim(operator: string, args: readonly Operand[], node: TSESTree.Node): Register {
    return this.value({ op: 'prim', operator, args, at: this.at(node) });
  }

  load(object: Operand, key: Operand, node: TSESTree.Node): Register {
    this.mention(key);
    return this.value({ op: 'load', object, key, at: this.at(node) });
  }

  store(object: Operand, key: Operand, from: Operand, node: TSESTree.Node): void {
    this.emit({ op: 'store', object, key, from, at: this.at(node) });
  }

  /** Emits a call. The defaults suit one that is not in the source, and `parts` override them. */
  call(callee: Operand, at: Location, parts: Partial<Omit<Call, 'to'>>): Register {
    const flags = { isMethod: false, isAwaited: false, isOptional: false };
    return this.value({
      op: 'call',
      form: 'call',
      callee,
      receiver: UNDEFINED,
      args: [],
      path: [],
      at,
      ...flags,
      ...parts,
    });
  }

  /** An object whose properties have no nodes of their own. */
  record(entries: readonly (readonly [string, Operand])[], at: Location): Register {
    const properties = entries.map(([name, value]) => ({ key: { constant: name }, value, at }));
    return this.value({ op: 'object', properties, at });
  }

  typed(from: Operand, type: TypeExpression | undefined, node: TSESTree.Node): Operand {
    return !type || type.is === 'other' ? from : this.value({ op: 'hasType', from, type, at: this.at(node) });
  }

  /** Notes that the function uses a name. */
  mention(name: Operand | string): void {
    const text = typeof name === 'object' ? name.constant : name;
    if (typeof text !== 'string') return;
    for (const target of this.module.targets) addAlias(this.module, text, target);
    for (let fn: IrFunction | undefined = this.fn; fn && !fn.names.has(text); fn = fn.parent) {
      fn.names.add(text);
    }
  }

  inScope(lower: () => void): void {
    const outer = this.scope;
    this.scope = { parent: outer, variables: new Map() };
    lower();
    this.scope = outer;
  }

  /** The variable of that name in the current scope. It is created if the scope has none yet. */
  declare(name: string): Variable {
    let variable = this.scope.variables.get(name);
    if (!variable) {
      variable = {
        name,
        register: this.register(),
        depth: this.fn.depth,
        isCaptured: false,
        writeCount: 0,
        writers: [],
        type: undefined,
      };
      this.scope.variables.set(name, variable);
    }
    return variable;
  }

  /** The variable that a name refers to. One of an outer function becomes captured. */
  resolve(name: string): Variable | undefined {
    for (let scope: LexicalScope | undefined = this.scope; scope; scope = scope.parent) {
      const variable = scope.variables.get(name);
      if (!variable) continue;
      for (let fn: IrFunction | undefined = this.fn; fn && fn.depth > variable.depth; fn = fn.parent) {
        variable.isCaptured = true;
        fn.captures.add(variable);
      }
      return variable;
    }
    return undefined;
  }

  read(name: string, node: TSESTree.Node): Operand {
    this.mention(name);
    const at = this.at(node);
    const variable = this.resolve(name);
    if (variable) return this.value({ op: 'read', variable, at });
    const imported = this.module.imports.get(name);
    if (imported) return this.import(imported, node);
    if (name === 'undefined') return UNDEFINED;
    return this.value({ op: 'global', name, isOutOfScope: this.outOfScope.includes(name), at });
  }

  import({ specifier, name }: Import, node: TSESTree.Node): Register {
    return this.value({ op: 'import', specifier, ...(name !== undefined && { name }), at: this.at(node) });
  }

  write(name: string, from: Operand, node: TSESTree.Node, isPrimitive = isConstant(from)): void {
    const variable = this.resolve(name);
    if (!variable) return; // assignments to globals are not tracked
    variable.writeCount++;
    if (variable.depth < this.fn.depth) variable.writers.push({ fn: this.fn, isPrimitive });
    this.emit({
      op: 'write',
      variable,
      isAssignment: this.isAssigning,
      from: this.typed(from, variable.type, node),
      at: this.at(node),
    });
  }
}

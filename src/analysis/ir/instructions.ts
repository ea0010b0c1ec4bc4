/*
 * The intermediate representation: one control-flow graph for each function, over registers. It is plain data
 * without pointers into the syntax tree, so that the tree of a dependency can be dropped.
 */
import type { NeverReturns, TypeExpression } from './type-expression.ts';

/** A range of a source file. There is one object for each syntax node. */
export interface Location {
  readonly file: string;
  readonly start: number;
  readonly end: number;
  readonly line: number;
  /** Starts at 0, as in a syntax tree. */
  readonly column: number;
}

export type Primitive = string | number | bigint | boolean | null | undefined;
export type Register = number;
export type Operand = Register | { readonly constant: Primitive };

export const isConstant = (operand: Operand): operand is Exclude<Operand, Register> =>
  typeof operand === 'object';

/**
 * A declared name. It lives in a register of its function, or in a heap cell if an inner function captures
 * it.
 */
export interface Variable {
  readonly name: string;
  readonly register: Register;
  /** The nesting depth of its function; 0 for the top level. */
  readonly depth: number;
  isCaptured: boolean;
  /** How many instructions write it, its declaration included. */
  writeCount: number;
  /** The assignments in inner functions. */
  readonly writers: Writer[];
  type: TypeExpression | undefined;
}

/** A function that assigns a variable or a property. */
export interface Writer {
  readonly fn: IrFunction;
  /** Whether it assigns a literal or changes a counter. */
  readonly isPrimitive: boolean;
}

/** An element of an array literal or an argument. */
export interface Item {
  readonly value: Operand;
  readonly isSpread: boolean;
  readonly at: Location;
}

/** A property of an object literal; a spread has no key. */
export interface Property {
  readonly key: Operand | undefined;
  readonly value: Operand;
  readonly at: Location;
}

export interface Call {
  readonly op: 'call';
  /** `super` runs a base constructor on the receiver. */
  readonly form: 'call' | 'new' | 'super';
  readonly to: Register;
  /** The function, or the receiver's key if `isMethod`. */
  readonly callee: Operand;
  readonly isMethod: boolean;
  readonly receiver: Operand;
  readonly args: readonly Item[];
  /** The names that spell the callee: `this.log.warn` is `['this', 'log', 'warn']`. */
  readonly path: readonly string[];
  readonly isAwaited: boolean;
  readonly isOptional: boolean;
  /** Its value goes straight into another call, as in `log.error(batch.firstOffset())`. */
  readonly isOperand?: boolean;
  /** The call, awaited or not, is a statement of its own. */
  readonly isDiscarded?: boolean;
  /** Its value is thrown at once. */
  readonly isThrown?: boolean;
  readonly at: Location;
}

export type Instruction = { readonly at: Location } & (
  | {
      readonly op: 'move';
      readonly to: Register;
      readonly from: Operand;
      /** Set if the value is one side of `?:`, or a fallback such as the right side of `??`. */
      readonly alternative?: { readonly at: Location; readonly isFallback: boolean } | undefined;
    }
  /** Sets a completion register: it tells a shared `finally` block where control goes next. */
  | { readonly op: 'token'; readonly to: Register; readonly index: number; readonly isReturn: boolean }
  | { readonly op: 'read'; readonly to: Register; readonly variable: Variable }
  | {
      readonly op: 'write';
      readonly variable: Variable;
      readonly from: Operand;
      /** Whether it is an assignment such as `name = value`, as opposed to a declaration. */
      readonly isAssignment?: boolean;
    }
  /** Reads an undeclared name. `isOutOfScope` if a `try` block before it declares that name. */
  | { readonly op: 'global'; readonly to: Register; readonly name: string; readonly isOutOfScope: boolean }
  | { readonly op: 'import'; readonly to: Register; readonly specifier: string; readonly name?: string }
  | { readonly op: 'load'; readonly to: Register; readonly object: Operand; readonly key: Operand }
  | { readonly op: 'store'; readonly object: Operand; readonly key: Operand; readonly from: Operand }
  | {
      readonly op: 'object';
      readonly to: Register;
      readonly properties: readonly Property[];
      readonly prototype?: Operand;
      /** The declared types of a class's fields. */
      readonly types?: ReadonlyMap<string, TypeExpression>;
    }
  | { readonly op: 'list'; readonly to: Register; readonly items: readonly Item[] }
  | { readonly op: 'closure'; readonly to: Register; readonly fn: IrFunction; readonly prototype?: Operand }
  | {
      readonly op: 'prim';
      readonly to: Register;
      readonly operator: string;
      readonly args: readonly Operand[];
    }
  /** The new value of `x++` or `x += by`. */
  | {
      readonly op: 'step';
      readonly to: Register;
      readonly from: Operand;
      readonly operator: string;
      readonly by: Operand;
    }
  | Call
  /** `isOfLoop` is set if `for await` awaits its next element. */
  | { readonly op: 'await'; readonly to: Register; readonly from: Operand; readonly isOfLoop?: true }
  | { readonly op: 'hasType'; readonly to: Register; readonly from: Operand; readonly type: TypeExpression }
  | { readonly op: 'iterate'; readonly to: Register; readonly from: Operand }
  /** Receives the exception at the start of a `catch` or `finally` block. */
  | { readonly op: 'catch'; readonly to: Register; readonly isFinally: boolean }
);

export type InstructionOf<Op extends Instruction['op']> = Extract<Instruction, { op: Op }>;

export interface Branch {
  readonly op: 'branch';
  readonly test: Operand;
  readonly yes: Block;
  readonly no: Block;
  /** Set on the test of a loop: the block that follows the loop. */
  readonly loopExit?: Block | undefined;
  readonly at: Location;
}

/**
 * What ends a loop.
 *
 * - `count`: the end of a list or a counter.
 * - `stop`: only other code or an error, as in `while (true)` and `while (!signal.aborted)`.
 * - `unknown`: its input may, as in `for await` and `while (page.next)`.
 */
export type LoopEnd = 'count' | 'stop' | 'unknown';

export type Terminator =
  | { readonly op: 'jump'; readonly target: Block }
  /** The back edge of the loop at `at`. */
  | {
      readonly op: 'repeat';
      readonly target: Block;
      readonly at: Location;
      /** It has no test that can end it, as `while (true)`. */
      readonly isEndless: boolean;
      readonly endsBy: LoopEnd;
    }
  | Branch
  | {
      readonly op: 'next';
      readonly iterator: Register;
      readonly to: Register;
      readonly body: Block;
      readonly done: Block;
      readonly at: Location;
    }
  | { readonly op: 'resume'; readonly token: Register; readonly targets: readonly Block[] }
  | { readonly op: 'return' | 'throw'; readonly value: Operand; readonly at: Location }
  | { readonly op: 'unreachable' };

export interface Block {
  /** Blocks are numbered in source order, so that only a `repeat` leads to a lower number. */
  index: number;
  readonly instructions: Instruction[];
  terminator: Terminator;
  /** Where an exception goes; undefined if it leaves the function. */
  handler: Block | undefined;
  isLoopHeader: boolean;
  isInLoop: boolean;
}

export interface IrFunction {
  /** The name of the function, or of the variable or property that it initialises. */
  readonly name: string | undefined;
  readonly kind: 'module' | 'function' | 'arrow' | 'constructor' | 'getter' | 'setter';
  readonly isAsync: boolean;
  readonly isGenerator: boolean;
  readonly isPrivate: boolean;
  /** The imports that its decorators call. A constructor has those of its class. */
  readonly decorators: readonly Decorator[];
  readonly parent: IrFunction | undefined;
  readonly depth: number;
  readonly at: Location;
  readonly blocks: Block[];
  /** The register of each parameter, apart from a rest parameter, which is in {@link REST}. */
  readonly parameters: Register[];
  /** The name of each parameter; undefined for a pattern. */
  readonly parameterNames: (string | undefined)[];
  /** The index of the first argument that {@link REST} holds; undefined if it is never read. */
  restIndex: number | undefined;
  neverReturns: NeverReturns;
  registerCount: number;
  instructionCount: number;
  /** The variables of outer functions that it or its inner functions use. */
  readonly captures: Set<Variable>;
  /**
   * The variable, property and exception names that it or its inner functions use, and `name()` for one that
   * is bound or called without arguments.
   */
  readonly names: Set<string>;
}

export const RECEIVER: Register = 0;
export const REST: Register = 1;
/** Where a handler finds the exception, and where a function leaves its result. */
export const EXCEPTION: Register = 2;

/** The hidden variable that holds the base class. */
export const BASE_CLASS = 'super';

/** The hidden field of a class that holds the token in the `@inject()` of a constructor parameter. */
export const injectedField = (index: number): string => `@inject ${index}`;

/** An imported binding; `name` is undefined for the whole module. */
export interface Import {
  readonly specifier: string;
  readonly name: string | undefined;
}

export interface Decorator extends Import {
  /** The names that spell each argument: `@Catch(db.Failure)` has `[['db', 'Failure']]`. */
  readonly argumentPaths: readonly (readonly string[])[];
  /** Its first argument, if that is a string or a list of strings. */
  readonly texts: readonly string[];
  /** Its options, each with its value if that is a literal, as in `@Process({ concurrency: 5 })`. */
  readonly options: ReadonlyMap<string, unknown>;
}

export interface IrModule {
  readonly file: string;
  /** The top level. Its variable `module` is the CommonJS module object. */
  readonly main: IrFunction;
  readonly functions: readonly IrFunction[];
  /** In the order of lowering, which is the same for each tree of one text. */
  readonly locations: readonly Location[];
  /** The top-level variables. */
  readonly variables: ReadonlyMap<string, Variable>;
  /** Imported values and types by local name, `require` included. */
  readonly imports: ReadonlyMap<string, Import>;
  /** The local name or the import behind each ES export. */
  readonly exports: ReadonlyMap<string, string | Import>;
  /** The specifiers of `export * from`. */
  readonly reexports: readonly string[];
  /** Aliases, interfaces and the bounds of type parameters by name, whatever their scope. */
  readonly types: ReadonlyMap<string, TypeExpression>;
  /**
   * For each name, the variables and properties whose value may be a function that is made from it:
   * `commit = promisify(p.commitTransaction)`.
   */
  readonly aliases: ReadonlyMap<string, ReadonlySet<string>>;
  /** The assignments to properties outside of constructors and the top level, by property name. */
  readonly propertyWriters: ReadonlyMap<string, readonly Writer[]>;
  /** The names of the fields that its classes declare as private. */
  readonly privateFields: ReadonlySet<string>;
}

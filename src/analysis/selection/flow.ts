/*
 * A field-based, flow-insensitive analysis of one module: all properties with the same name share their
 * facts, and the order of statements does not matter. Facts are bit sets that only grow. `Flow` propagates
 * them through reads, writes and moves; the caller of `solve` supplies the transfer function for everything
 * else.
 */
import {
  REST,
  type Call,
  type Instruction,
  type IrFunction,
  type IrModule,
  type Operand,
  type Terminator,
  type Variable,
} from '../ir/instructions.ts';
import { oncePer } from '../../support/memoize.ts';
import { operandsOf } from '../ir/liveness.ts';
import { allInstructionsOf } from '../ir/uses.ts';

export type FlowCode = Instruction | Terminator;

/**
 * Something that facts are attached to: a variable, a function, a property name, all parameters of a
 * function together (its array `parameters`), or one of them (see `parameterPlacesOf`).
 */
type Place = Variable | IrFunction | IrFunction['parameters'] | string;

/** A place for each parameter. Register numbers repeat between functions, so each key is a new array. */
const parameterPlacesOf = oncePer(({ parameters }: IrFunction): Place[] =>
  parameters.map((register) => [register]),
);

/** The name of a key, unless it is computed or an index. */
export const keyName = (key: Operand | undefined): string | undefined =>
  typeof key === 'object' && typeof key.constant === 'string' ? key.constant : undefined;

export const methodNameOf = ({ isMethod, callee }: Call): string | undefined =>
  isMethod ? keyName(callee) : undefined;

/** The methods with which a collection keeps an argument. */
export const STORING_METHODS: ReadonlySet<string | undefined> = new Set(['set', 'add', 'push', 'unshift']);

function placeReadBy(code: FlowCode | undefined): Exclude<Place, unknown[]> | undefined {
  if (code?.op === 'read') return code.variable;
  if (code?.op === 'closure') return code.fn;
  return code?.op === 'load' ? keyName(code.key) : undefined;
}

export class Flow {
  /**
   * What may flow into each place, as a bit set. The user of this class defines the bits, such as "may begin
   * a transaction".
   */
  readonly facts = new Map<Place, number>();
  /** The facts of each register of the current function. */
  #values: number[] = [];
  /** For each of those registers, the instruction that produced its value. */
  #makers: (FlowCode | undefined)[] = [];
  #current: IrFunction | undefined;
  /**
   * The functions that have read each place, and the worklist of functions to visit again because such a
   * place has changed.
   */
  readonly #readers = new Map<Place, IrFunction[]>();
  readonly #worklist = new Set<IrFunction>();

  protected readonly module: IrModule;

  constructor(module: IrModule) {
    this.module = module;
  }

  /** The facts of a place. The current function is visited again if they change. */
  at(place: Place | undefined): number {
    if (place === undefined) return 0;
    const readers = this.#readers.get(place);
    if (this.#current && readers?.at(-1) !== this.#current) {
      if (readers) readers.push(this.#current);
      else this.#readers.set(place, [this.#current]);
    }
    return this.facts.get(place) ?? 0;
  }

  add(place: Place | undefined, facts: number): void {
    if (facts === 0 || place === undefined) return;
    const known = this.facts.get(place) ?? 0;
    if ((facts & ~known) === 0) return;
    this.facts.set(place, known | facts);
    for (const reader of this.#readers.get(place) ?? []) this.#worklist.add(reader);
    this.#readers.delete(place);
  }

  /** The facts of an operand in the current function. A constant has none. */
  of(operand: Operand | undefined): number {
    return typeof operand === 'number' ? (this.#values[operand] ?? 0) : 0;
  }

  ofOperands(code: FlowCode): number {
    return operandsOf(code).reduce<number>((facts, operand) => facts | this.of(operand), 0);
  }

  ofArguments({ args }: Call): number {
    return args.reduce((facts, { value }) => facts | this.of(value), 0);
  }

  /** The instruction that has produced an operand's value. */
  makerOf(operand: Operand): FlowCode | undefined {
    return typeof operand === 'number' ? this.#makers[operand] : undefined;
  }

  /** The place that an operand was read from. */
  originOf(operand: Operand): ReturnType<typeof placeReadBy> {
    return placeReadBy(this.makerOf(operand));
  }

  /**
   * Adds facts to the parameters of each function of the module that `callee` may refer to, directly or by
   * name. If the function has a parameter at `index`, only that one gets them. Otherwise all do.
   */
  passTo(callee: Operand, facts: number, index?: number): void {
    if (facts === 0) return;
    // The callee of a method call is the method's key.
    const origin = keyName(callee) ?? this.originOf(callee);
    if (origin === undefined) return;
    const name = typeof origin === 'string' ? origin : origin.name;
    for (const fn of this.module.functions) {
      if (fn === origin || (name !== undefined && fn.name === name)) {
        const parameter = index === undefined ? undefined : parameterPlacesOf(fn)[index];
        this.add(parameter ?? fn.parameters, facts);
      }
    }
  }

  #copiedBy(code: FlowCode): number {
    switch (code.op) {
      case 'move':
        // Both branches of `a ? b : c` move their value to the same register, so keep the facts of the first.
        return this.of(code.from) | (this.makerOf(code.to)?.op === 'move' ? this.of(code.to) : 0);
      case 'await':
      case 'hasType':
        return this.of(code.from);
      case 'write':
        this.add(code.variable, this.of(code.from));
        return 0;
      default:
        return this.at(placeReadBy(code));
    }
  }

  /**
   * Runs to a fixpoint. `transfer` returns the facts of an instruction's result, in addition to the copied
   * ones. Instructions are visited in source order, because statements reuse registers.
   */
  solve(transfer: (code: FlowCode, fn: IrFunction) => number): void {
    // Visit inner functions first, because the enclosing functions read their facts.
    for (const fn of this.module.functions.toReversed()) this.#worklist.add(fn);
    for (const fn of this.#worklist) {
      this.#worklist.delete(fn);
      this.#current = fn;
      this.#values = [];
      this.#makers = [];
      // The rest parameter has no place of its own, so it gets only the facts that all parameters share.
      for (const [index, register] of [...fn.parameters, REST].entries()) {
        this.#values[register] = this.at(fn.parameters) | this.at(parameterPlacesOf(fn)[index]);
      }
      for (const code of allInstructionsOf(fn)) {
        if (code.op === 'jump') continue;
        const facts = this.#copiedBy(code) | transfer(code, fn);
        if (!('to' in code)) continue;
        this.#makers[code.to] = code.op === 'hasType' ? this.makerOf(code.from) : code;
        this.#values[code.to] = facts;
      }
    }
    this.#current = undefined;
  }
}

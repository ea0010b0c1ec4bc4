/* Compares the arguments, captured values and receivers of two calls, each in the heap of its time. */
import type { ErrorRecord } from '../../domain/errors.ts';
import { contentsOf, type HeapObject } from '../../domain/heap.ts';
import { capturedCells, isClientOrFunction } from '../../domain/reachability.ts';
import { Flag, hasFlag, nameIn, untyped, type Closure, type Term, type Value } from '../../domain/values.ts';
import { codeOf } from '../../engine/calls/repeated-computations.ts';
import type { Frame, Interpreter } from '../../engine/interpreter.ts';
import { isInvalidated } from '../../kafka/records/record-changes.ts';
import { DELIVERY_FIELDS } from '../../kafka/records/records.ts';
import { isModelCode } from '../../project/project.ts';

export interface Inputs {
  /** The unknown values and the objects that both calls get. */
  readonly data: ReadonlySet<Value>;
  /** The counters that differ, such as the number of the attempt. The records must not depend on them. */
  readonly counters: ReadonlySet<Value>;
}

/** Gives `id` for `String(id)`, `id.toString()` and `${id}`. */
function unconverted(given: Value): Value {
  const value = untyped(given);
  if (value.kind !== 'term') return value;
  const isConversion =
    nameIn(value, 'built-in') === 'String' ||
    nameIn(value, 'method') === 'toString' ||
    value.op === 'template';
  // Leave out the `undefined` receiver in the term of `String(id)`, and the empty strings of a template.
  const [operand, other] = value.args.filter((arg) => arg.kind !== 'constant' || (arg.value ?? '') !== '');
  return isConversion && operand && !other ? unconverted(operand) : value;
}

function isCounter(term: Term): boolean {
  if (term.op === 'join') return hasFlag(term, Flag.Counter);
  // `attempt + 1` and `retries - 1`
  if (term.op === '+' || term.op === 'operator') {
    return term.args.some((arg) => arg.kind === 'constant' && typeof arg.value === 'number');
  }
  return term.op === 'counter';
}

/** Whether a term is equal only to itself, because its operator and arguments do not determine it. */
function isSymbol(term: Term): boolean {
  const { op, args, freshTerms } = term;
  if (op !== 'element' && freshTerms.includes(term)) return true;
  return args.length === 0 ? op !== 'volatile' && op !== 'function' : op === 'join' || op === 'deep';
}

/** The name of a term. A `function` term is named `file:offset`, and for it this returns the code there. */
function nameOrCodeOf(interpreter: Interpreter, { op, name }: Term): string {
  const module =
    op === 'function' ? interpreter.project.moduleOf(name.slice(0, name.lastIndexOf(':'))) : undefined;
  const fn = module?.functions.findLast(({ at }) => `${at.file}:${at.start}` === name);
  return fn ? codeOf(fn, interpreter) : name;
}

const argumentsOf = ({ closure, args, parameters }: Frame): readonly Value[] =>
  closure.fn.restIndex === undefined ? parameters : args;

class Comparison implements Inputs {
  readonly data = new Set<Value>();
  readonly counters = new Set<Value>();
  readonly #visited = new Set<string>();

  private readonly interpreter: Interpreter;
  private readonly first: Frame;
  private readonly second: Frame;
  private readonly error: ErrorRecord;

  constructor(interpreter: Interpreter, first: Frame, second: Frame, error: ErrorRecord) {
    this.interpreter = interpreter;
    this.first = first;
    this.second = second;
    this.error = error;
  }

  areSameLists(a: readonly Value[], b: readonly Value[]): boolean {
    return a.length === b.length && a.every((value, index) => this.#areSame(value, b[index]));
  }

  #areSame(
    a: Value = this.interpreter.values.undefined,
    b: Value = this.interpreter.values.undefined,
  ): boolean {
    // A pair that is met again is part of a cycle, or has already been found equal.
    const pair = `${a.id} ${b.id}`;
    if (this.#visited.has(pair)) return true;
    this.#visited.add(pair);

    if (a.kind === 'closure' && b.kind === 'closure') return this.#areSameClosures(a, b);
    if (a.kind === 'object' && b.kind === 'object') return this.#areSameObjects(a, b);
    if (a.kind === 'promise' && b.kind === 'promise') return this.#areSame(a.value, b.value);
    if (a.kind === 'bound' && b.kind === 'bound') {
      return this.areSameLists([a.target, a.receiver, ...a.args], [b.target, b.receiver, ...b.args]);
    }
    return this.#areSameData(a, b);
  }

  /** Compares constants and terms, and records a term as data or as a counter. */
  #areSameData(a: Value, b: Value): boolean {
    // A value that is derived from an error changes the input, as in `publish(job, error.message)`.
    if (a.taint !== 0 || b.taint !== 0) return false;
    // Another producer or function does not change it, as in `publish(newProducer, job)`.
    if ([a, b].some((value) => value.kind === 'term' && isClientOrFunction(value))) return true;
    if (b.kind !== 'term') return a === b;

    const isTimestamp = hasFlag(b, Flag.Volatile) && b.freshTerms.length === 0;
    if (a.kind === 'term' && this.#areComputedAlike(a, b) && (isTimestamp || !isInvalidated(b, this.error))) {
      // A bare `Date.now()` is not data that the records could be recognised by.
      if (!isTimestamp || b.args.length > 0) this.data.add(untyped(b));
      return true;
    }

    // Of the terms that differ, only a counter leaves the inputs the same.
    this.counters.add(b);
    return isCounter(b);
  }

  #areComputedAlike(left: Value, right: Value | undefined): boolean {
    const [a, b] = [unconverted(left), right && unconverted(right)];
    if (a === b) return true;
    if (a.kind === 'object' && b?.kind === 'object') return this.#areSame(a, b);
    if (a.kind !== 'term' || b?.kind !== 'term' || isSymbol(a) || a.op !== b.op) return false;

    const { interpreter } = this;
    if (a.name !== b.name && nameOrCodeOf(interpreter, a) !== nameOrCodeOf(interpreter, b)) return false;
    return (
      a.args.length === b.args.length &&
      a.args.every((arg, index) => this.#areComputedAlike(arg, b.args[index]))
    );
  }

  #areSameClosures(a: Closure, b: Closure): boolean {
    const { interpreter } = this;
    if (a.fn !== b.fn && codeOf(a.fn, interpreter) !== codeOf(b.fn, interpreter)) return false;
    const capturedBy = (closure: Closure, { inherited }: Frame): (Value | undefined)[] =>
      capturedCells(interpreter.values, closure).map((cell) =>
        interpreter.shared.has(cell) ? undefined : inherited.get(cell)?.items[0],
      );
    const before = capturedBy(a, this.first);
    const now = capturedBy(b, this.second);
    return [...a.fn.captures].every(({ writeCount }, index) => {
      // A reassigned variable that holds an error (`lastError`), or is a retry library's, is no input.
      const isRetryBookkeeping = writeCount > 1 && (isModelCode(a.fn.at) || (now[index]?.taint ?? 0) !== 0);
      return isRetryBookkeeping || this.#areSame(before[index], now[index]);
    });
  }

  /** Whether an object is an instance of a class that publishes. Its fields are its state, and no input. */
  #isService(object: HeapObject): boolean {
    const { interpreter, second } = this;
    const prototype =
      object.prototype &&
      (interpreter.shared.get(object.prototype) ?? second.inherited.get(object.prototype));
    return (
      prototype !== undefined &&
      [object, prototype]
        .flatMap(contentsOf)
        .some((part) => part.kind === 'closure' && interpreter.project.isRelevant(part.fn))
    );
  }

  #areSameObjects(a: Value, b: Value): boolean {
    const before = this.first.inherited.get(a);
    const now = this.second.inherited.get(b);
    // Where the contents are not known, only the same object is the same input.
    if (!before || !now || now.kind === 'patch') return a === b;
    if (before.kind !== now.kind || before.prototype !== now.prototype) return false;
    // The contents of a `new Promise`, or of the service that publishes, are no input of the records.
    if (now.kind === 'deferred' || (a === b && this.#isService(now))) return true;
    // Two lists or maps whose contents are only partly known may differ in the rest.
    if (now.isOpen && now.kind !== 'record' && a !== b) return false;

    if (!this.interpreter.shared.has(b)) this.data.add(b);
    return (
      this.areSameLists(before.items, now.items) &&
      [...before.fields.keys(), ...now.fields.keys()].every(
        (name) => DELIVERY_FIELDS.has(name) || this.#areSame(before.fields.get(name), now.fields.get(name)),
      )
    );
  }
}

/**
 * The inputs of two calls of one function; undefined if they may differ.
 *
 * @param error - The first call's error, as it was at the second call.
 */
export function unchangedInputsOf(
  interpreter: Interpreter,
  first: Frame,
  second: Frame,
  error: ErrorRecord,
): Inputs | undefined {
  const inputsOf = (frame: Frame): Value[] => [
    frame.closure,
    frame.closure.fn.kind === 'arrow' ? interpreter.values.undefined : frame.receiver,
    ...argumentsOf(frame),
  ];
  const comparison = new Comparison(interpreter, first, second, error);
  return comparison.areSameLists(inputsOf(first), inputsOf(second)) ? comparison : undefined;
}

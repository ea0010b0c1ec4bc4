/*
 * Follows dependency injection. Runs the files that construct a service (the wiring files), without failures
 * or findings, to learn which values they pass to other files. A function of the linted file that receives a
 * producer or a publisher becomes an entry point with that argument, so that its mistakes are reported in its
 * own file.
 */
import { MAX_DEPENDENCY_SETS, MAX_WIRING_STEPS, MAX_WIRING_TABLE_STEPS } from '../../coverage-limits.ts';
import { isActive } from '../../domain/sessions.ts';
import type { State } from '../../domain/state.ts';
import type { Closure, Value } from '../../domain/values.ts';
import type { IrFunction, IrModule } from '../../ir/instructions.ts';
import type { Handovers, Injection } from '../../selection/injection/wiring-files.ts';
import { dependencyKeysOf } from './dependency-keys.ts';
import { scopeOf } from '../imports.ts';
import type { Entry, Invocation, Interpreter } from '../interpreter.ts';
import { publish } from '../shared-state.ts';
import { closureIn } from '../objects/variables.ts';

/** The names with which a function attaches something to a framework. */
const FRAMEWORK_MEMBERS = {
  dependencies: ['decorate', 'decorateRequest', 'locals'],
  'error-handlers': ['use', 'addHook', 'setErrorHandler', 'onError'],
};

export class Wiring {
  /** The calls into the linted file that pass it a dependency. */
  readonly entries: (Entry & { readonly callee: Closure })[] = [];
  readonly #recipients = new Map<string, Set<string>>();
  readonly #entered = new Set<IrFunction>();
  readonly #callbacks = new Set<Closure>();

  readonly #injections: Injection[] = [];

  #tableSteps = 0;
  #isCut = false;

  private readonly interpreter: Interpreter;
  readonly files: readonly string[];
  /** The same kind of run finds the error handlers that other files register. */
  readonly purpose: 'dependencies' | 'error-handlers';

  constructor(
    interpreter: Interpreter,
    files: readonly string[],
    purpose: 'dependencies' | 'error-handlers' = 'dependencies',
  ) {
    this.interpreter = interpreter;
    this.files = files;
    this.purpose = purpose;
  }

  get handovers(): Handovers {
    return {
      recipients: this.#recipients,
      decorations: [...this.interpreter.attached.keys()],
      injections: this.#injections,
      isCut: this.#isCut,
    };
  }

  /** A value has more parts than are searched for a dependency. */
  noteUnsearchedParts(): void {
    if (this.purpose === 'dependencies') this.#isCut = true;
  }

  /** The dependencies that a function of the linted file is known to get. */
  argumentsOf(fn: IrFunction): Entry['args'] {
    return this.entries.find(({ callee }) => callee.fn === fn)?.args;
  }

  /** Whether a function is in one of the wiring files. */
  has({ at }: IrFunction): boolean {
    return this.files.includes(at.file);
  }

  entered(fn: IrFunction): void {
    this.#entered.add(fn);
  }

  /** Unknown code has received a value, and may call the functions in it. */
  exposed(state: State, value: Value): void {
    if (value.kind !== 'closure' || !this.#mayWire(value.fn)) return;
    publish(this.interpreter, state, [value]);
    this.#callbacks.add(value);
  }

  /**
   * Records a call that passes dependencies to another file. In `args`, the arguments that reach no
   * transaction are undefined.
   */
  note(callee: Closure, call: Invocation, args: readonly (Value | undefined)[]): void {
    const { interpreter, entries } = this;
    const { state, site, receiver: self } = call;
    const { fn } = callee;
    const calls = this.#recipients.get(fn.at.file) ?? new Set<string>();
    // See `Handovers.recipients` for why a large package records the function instead of the call.
    const { start, file } = interpreter.project.isLarge ? fn.at : site.at;
    this.#recipients.set(fn.at.file, calls.add(`${start} ${file}`));
    const known = entries.filter((entry) => entry.callee.fn === fn);
    const isDuplicate = known.some((entry) => args.every((arg, index) => arg === entry.args?.[index]));
    const isEntry =
      fn.at.file === interpreter.project.linted.file && known.length < MAX_DEPENDENCY_SETS && !isDuplicate;
    const keys = dependencyKeysOf(interpreter, fn, call, args);
    this.#injections.push({ callee: fn.at, call: site.at, keys, isEntry });
    if (!isEntry) return;

    const receiver = self.kind === 'object' && fn.kind !== 'constructor' ? self : undefined;
    publish(
      interpreter,
      state,
      [callee, receiver, ...args].filter((value) => value !== undefined),
    );
    const isInTransaction = state.sessions.some(
      (session) => isActive(session) && args.includes(session.handle),
    );
    entries.push({ callee, receiver, kind: 'exported', args, isInTransaction });
  }

  /** Whether a function of a wiring file uses an import, or attaches something to a framework. */
  #mayWire(fn: IrFunction): boolean {
    const imported = this.has(fn) ? this.interpreter.project.moduleOf(fn.at.file)?.imports.keys() : undefined;
    return (
      imported !== undefined &&
      [...FRAMEWORK_MEMBERS[this.purpose], ...imported].some((name) => fn.names.has(name))
    );
  }

  /**
   * Runs the top level of a file, then the functions that unknown code has received, and those that nothing
   * has called.
   */
  #runFile(module: IrModule): void {
    const { interpreter } = this;
    const scope = scopeOf(interpreter, module);
    const outermost = module.functions.filter((fn) => fn.depth === 1 && this.#mayWire(fn));
    // The first round adds no function, and so runs only the callbacks that the top level has exposed.
    for (const closure of [undefined, ...outermost.map((fn) => closureIn(interpreter, [scope], fn))]) {
      if (closure?.kind === 'closure') this.#callbacks.add(closure);
      // Running one callback may add further ones to the set.
      for (const callback of this.#callbacks) {
        if (interpreter.stepsLeft > 0 && !this.#entered.has(callback.fn)) {
          interpreter.probe(callback, undefined, callback.fn.kind === 'constructor');
        }
      }
      this.#callbacks.clear();
    }
  }

  /** Gives the running file more steps, for a table. */
  extend(steps: number): void {
    if (this.#tableSteps + steps > MAX_WIRING_TABLE_STEPS) {
      this.#isCut = true;
      return;
    }
    this.#tableSteps += steps;
    this.interpreter.stepsLeft += steps;
  }

  /** Runs all wiring files, and returns the number of steps taken. */
  run(): number {
    const { interpreter } = this;
    let steps = 0;
    interpreter.wiring = this;
    for (const module of this.files.flatMap((file) => interpreter.project.load(file) ?? [])) {
      // A long top level must run to its end, where the error handler is registered.
      const grant = MAX_WIRING_STEPS + 2 * module.main.instructionCount;
      interpreter.stepsLeft = grant;
      this.#runFile(module);
      this.#isCut ||= interpreter.stepsLeft <= 0;
      steps += grant - interpreter.stepsLeft;
    }
    interpreter.stepsLeft = MAX_WIRING_STEPS;
    if (!this.files.includes(interpreter.project.linted.file)) {
      interpreter.models.resolveServices(interpreter);
    }
    this.#isCut ||= interpreter.stepsLeft <= 0;
    interpreter.wiring = undefined;
    return steps + this.#tableSteps + MAX_WIRING_STEPS - interpreter.stepsLeft;
  }
}

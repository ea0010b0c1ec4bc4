/*
 * Runs a module: its top level, then every function that code outside of the analysis can call. These are its
 * exports, the methods of its classes, the functions that it gives to unknown code, and any other function
 * that may perform an operation and was never reached.
 */
import { MAX_ACTIVATIONS } from '../../coverage-limits.ts';
import type { OperationCall } from '../../domain/errors.ts';
import { contentsOf } from '../../domain/heap.ts';
import { capturedCells, reachable } from '../../domain/reachability.ts';
import { objectsInChainOf } from '../../domain/prototypes.ts';
import { encloses, Site } from '../../domain/sites.ts';
import { State } from '../../domain/state.ts';
import type { Closure, Value } from '../../domain/values.ts';
import type { Decorator, IrFunction, IrModule, Location } from '../../ir/instructions.ts';
import { isModelCode } from '../../project/project.ts';
import { mayHandleErrorsOf } from '../../selection/relevance.ts';
import { costlyMainsOf } from '../calls/allowances.ts';
import type { Budget } from '../limits/budget.ts';
import { withGlobalMiddleware } from '../servers/global-middleware.ts';
import { concurrencyOfDecorator } from './concurrency.ts';
import { behaviourOf, type EntryKind } from './entry-kinds.ts';
import { exportedValue, runModule, scopeOf } from '../imports.ts';
import { invoke, type Result } from './invoke.ts';
import type { Entry, Interpreter, Registration } from '../interpreter.ts';
import { afterErrorHandlers } from '../servers/error-handlers.ts';
import { initialState } from '../servers/middleware.ts';
import { callAgain } from './second-call.ts';
import { publish } from '../shared-state.ts';
import { functionsIn } from '../calls/reached-code.ts';
import { isRelevant } from '../calls/relevant-calls.ts';
import { cellOf, closureIn } from '../objects/variables.ts';
import { hasUnknownBase, isPlatformHandler, isSupervised } from './workers.ts';
import type { Wiring } from './wiring.ts';
import { placeOfErrorCallback } from './error-callbacks.ts';
import { looksLikeProducer } from '../../name-guesses/clients.ts';
import { calleeNameOf, instructionsOf, isConstructorFunction } from '../../ir/uses.ts';

/** How many wrappers around a function of this module are looked through. */
const MAX_WRAPPERS = 3;

function closureOf(value: Value): Closure | undefined {
  if (value.kind === 'bound') return closureOf(value.target);
  return value.kind === 'closure' ? value : undefined;
}

/** Whether NestJS creates a class for each request or job (`scope`), and each instance makes a producer. */
const hasProducerPerCall = (constructor: IrFunction): boolean =>
  constructor.decorators.some(({ options }) => options.has('scope')) &&
  instructionsOf([constructor], 'call').some((call) => looksLikeProducer(calleeNameOf(call)));

/** The functions that some entry points hold, and that may perform an operation. */
function functionsOf(interpreter: Interpreter, entries: readonly Entry[]): IrFunction[] {
  const starts = entries.flatMap(({ callee, receiver }) => (receiver ? [callee, receiver] : callee));
  const { values, shared } = interpreter;
  const cells = starts.flatMap((start) => (start.kind === 'closure' ? capturedCells(values, start) : []));
  const parts = reachable(values, new State(shared), [...starts, ...cells], 'all');
  return [...parts].flatMap((part) =>
    part.kind === 'closure' && isRelevant(interpreter, part) ? part.fn : [],
  );
}

/** Whether an instance of a function, such as `(job) => handler(job)`, leads to code that no other does. */
function hasOtherCode(interpreter: Interpreter, entry: Entry, others: readonly Entry[]): boolean {
  const known = new Set(functionsOf(interpreter, others));
  return functionsOf(interpreter, [entry]).some((fn) => !known.has(fn));
}

export class EntryPoints {
  readonly #queue: Entry[] = [];
  /** How each function was last queued. */
  readonly #kinds = new Map<Value, EntryKind>();
  /** The entry points that each function has been queued as. */
  readonly #activations = new Map<IrFunction, Entry[]>();
  /** Methods that become entry points only if no analysed code calls them. */
  readonly #internalMethods: Entry[] = [];
  /**
   * Template methods: functions of imported base classes that call a method which this module overrides,
   * where either of the two reaches a transaction. They are treated as this module's functions.
   */
  readonly #templates = new Set<IrFunction>();
  /** The routes of the top level that led to no transaction when they were registered. */
  readonly #idleRoutes = new Map<Value, Registration>();
  /** The running entry point has not yet reached a transaction that is checked in its own file. */
  #isSearching = true;

  private readonly interpreter: Interpreter;
  private readonly module: IrModule;
  private readonly budget: Budget;
  private readonly wiring: Wiring;

  constructor(interpreter: Interpreter, module: IrModule, budget: Budget, wiring: Wiring) {
    this.interpreter = interpreter;
    this.module = module;
    this.budget = budget;
    this.wiring = wiring;
  }

  /** The function of an entry point. That of a decorated method is the method, and not its wrapper. */
  #functionOf({ callee }: Entry): IrFunction | undefined {
    const closure = closureOf(callee);
    return closure && (this.interpreter.decorated.get(closure)?.method ?? closure.fn);
  }

  /** Runs `run` with one entry point's share of the step budget, and charges the steps that it takes. */
  #withOwnSteps(run: () => void): void {
    const { interpreter, budget } = this;
    const { grant } = budget;
    // In a file that only calls a transaction, an entry point starts with few steps, and gets the reserve
    // when it reaches a transaction. `grant - 1` keeps the reserve above 0 until then.
    const search = budget.callerGrant('search') + 2 * interpreter.coverage.current.instructionCount;
    interpreter.stepsLeft = budget.role === 'owner' ? grant : Math.min(grant - 1, search);
    interpreter.reserve = grant - interpreter.stepsLeft;
    const { left } = budget;
    interpreter.pruning.startEntryPoint();
    this.#isSearching = true;
    run();

    // The budget may have grown during the run, by the share of the imported functions.
    const spent = grant + (budget.left - left) - interpreter.stepsLeft - interpreter.reserve;
    budget.spent += spent;
    if (interpreter.entry?.kind !== 'module') budget.spentByFunctions += spent;
    interpreter.coverage.spent(spent);
    interpreter.reserve = 0;
    interpreter.stepsLeft = budget.grant;
  }

  /** See {@link Interpreter.grantSteps}. */
  grantSteps({ site, begin }: OperationCall): void {
    const { interpreter, budget, module } = this;
    const file = site.chain.findLast(({ at }) => !isModelCode(at))?.at.file ?? module.file;
    const isInOtherProjectFile = file !== module.file && !interpreter.project.isInstalled(file);
    // A transaction that is checked in its own file gets only a part of the reserve, and only once.
    if (interpreter.reserve > 0 && isInOtherProjectFile && begin && interpreter.hasContract(begin)) {
      const steps = this.#isSearching ? Math.min(interpreter.reserve - 1, budget.callerGrant('checked')) : 0;
      this.#isSearching = false;
      interpreter.stepsLeft += steps;
      interpreter.reserve -= steps;
      return;
    }

    interpreter.stepsLeft += interpreter.reserve;
    interpreter.reserve = 0;
    // Calls and tables measure their cost by `stepsLeft`, so steps are added only when it runs low.
    if (interpreter.stepsLeft > budget.grant / 2) return;
    for (const fn of interpreter.entered) {
      if (!isModelCode(fn.at)) interpreter.stepsLeft += budget.include(fn);
    }
  }

  /** Whether a function is this module's and may perform an operation, or wraps one that is. */
  #isOwnRelevantFunction(state: State, value: Value, depth = MAX_WRAPPERS): boolean {
    const { interpreter, module } = this;
    if (value.kind === 'bound') {
      return [value.target, ...value.args].some((part) => this.#isOwnRelevantFunction(state, part, depth));
    }
    if (value.kind !== 'closure') return false;
    if (value.fn.at.file === module.file ? isRelevant(interpreter, value) : this.#isTemplate(value)) {
      return true;
    }
    const cells = value.fn.depth > 1 && depth > 0 ? capturedCells(interpreter.values, value) : [];
    // A wrapper holds the function in a variable of its factory, and not in one of the top level.
    const local = cells.filter((_, index) => ([...value.fn.captures][index]?.depth ?? 0) > 0);
    return local.some((address) =>
      state.get(address)?.items.some((item) => this.#isOwnRelevantFunction(state, item, depth - 1)),
    );
  }

  /**
   * Whether another method of the class mentions this one. It is then analysed through that caller, which may
   * handle its errors.
   */
  #isCalledMethod({ receiver }: Entry, fn: IrFunction): boolean {
    return (
      receiver !== undefined &&
      this.interpreter.shared.get(receiver)?.prototype !== undefined &&
      this.module.functions.some(
        (other) => other !== fn && other.depth === fn.depth && other.names.has(fn.name ?? ''),
      )
    );
  }

  /**
   * If a method has a framework's decorator, such as `@Post()`, the entry point as that framework calls it.
   * An unknown decorator or an interceptor may run any code first, so it counts as unknown middleware.
   */
  #asDecoratedHandler(entry: Entry, { decorators, at, name: method = '' }: IrFunction): Entry | undefined {
    const { models, values, shared } = this.interpreter;
    const prototype = entry.receiver && shared.get(entry.receiver)?.prototype;
    const owner = prototype && shared.get(prototype)?.fields.get('constructor');
    const ofClass = owner?.kind === 'closure' ? owner.fn.decorators : [];
    const nameOf = (decorator: Decorator): string => {
      const name = `${decorator.specifier}:${decorator.name ?? ''}`;
      // A class's decorator may register one of its methods, as `@Processor()` does with `process`.
      return ofClass.includes(decorator) ? `${name}().${method}` : name;
    };
    const registering = [...decorators, ...ofClass].find((each) => models.entryKindOf(nameOf(each), at.file));
    if (!registering || (owner?.kind === 'closure' && hasProducerPerCall(owner.fn))) return undefined;

    const registrar = nameOf(registering);
    const kind = models.entryKindOf(registrar, at.file);
    const isController = models.isControllerPackage(registrar);
    const inherited = ofClass.filter(({ specifier }) => models.isControllerPackage(specifier));
    const isWrapped = [...decorators, ...inherited].some(
      ({ specifier, name = '' }) => !models.isNonBlockingMiddleware(`${specifier}:${name}`),
    );
    const isScheduled = decorators.some(({ specifier }) => models.isScheduler(`${specifier}:`));
    const queue = models.jobQueueOf(registrar);
    // An unknown decorator or base class may react to a failed job. The method's place stands for it.
    const supervisor =
      queue && (isWrapped || hasUnknownBase(this.interpreter, prototype, queue)) ? at : undefined;
    const methods = contentsOf(prototype && shared.get(prototype)).flatMap(functionsIn);
    const concurrency = queue && concurrencyOfDecorator(queue, registering, methods, at.file);
    const middleware = isWrapped ? [values.term('unknown')] : [];
    const worker = { ...entry, concurrency, middleware, isQueueJob: queue !== undefined };
    if (queue && isSupervised(this.interpreter, entry.callee, queue, supervisor)) {
      return concurrency === undefined ? undefined : { ...worker, kind: 'callback' };
    }
    const isDecoratedWorker = queue !== undefined && registering.options.get('concurrency') !== 0;
    return kind && { ...worker, kind, isScheduled, isController, isDecoratedWorker };
  }

  /** If a framework or a platform calls an exported function, the entry point as that calls it. */
  #asHandler(entry: Entry, fn: IrFunction): Entry | undefined {
    const decorated = this.#asDecoratedHandler(entry, fn);
    if (decorated) return decorated;
    return isPlatformHandler(this.interpreter, entry.callee) ? { ...entry, kind: 'job' } : undefined;
  }

  #add(entry: Entry): void {
    const { interpreter } = this;
    const fn = this.#functionOf(entry);
    const key = entry.receiver ? interpreter.values.bound(entry.callee, entry.receiver) : entry.callee;
    if (!fn) return;
    interpreter.coverage.registered(fn);
    if (entry.isScheduled) interpreter.coverage.scheduled.add(fn);

    if (entry.kind === 'exported') {
      // It is already queued, gets its arguments from a wiring file, or is a costly `main()` that has run.
      if (this.#kinds.has(key) || this.wiring.argumentsOf(fn) || costlyMainsOf(interpreter).has(fn)) return;
      const handler = this.#asHandler(entry, fn);
      if (handler) {
        this.#add(handler);
        return;
      }
    }

    if (this.#kinds.get(key) === entry.kind) return;
    this.#kinds.set(key, entry.kind);
    this.#enqueue(entry, fn);
  }

  #mayTransact(entry: Entry): boolean {
    return functionsOf(this.interpreter, [entry]).some((fn) => this.interpreter.project.mayTransact(fn));
  }

  #enqueue(entry: Entry, fn: IrFunction): void {
    // In `app.post(path, asyncHandler(route))`, the wrapper has already received the route as a callback.
    const earlier = this.#queue.findIndex(
      ({ callee, kind }) => callee === entry.callee && kind === 'callback',
    );
    if ((entry.route || entry.kind === 'job') && earlier >= 0) {
      this.#queue[earlier] = entry;
      return;
    }

    // The instances of a wrapper that only send or close leave room for those that run a transaction.
    const activations = this.#activations.get(fn) ?? [];
    const isFull =
      activations.length >= MAX_ACTIVATIONS &&
      (!this.#mayTransact(entry) ||
        activations.filter((other) => this.#mayTransact(other)).length >= MAX_ACTIVATIONS);
    if (isFull) {
      if (hasOtherCode(this.interpreter, entry, activations)) {
        this.interpreter.ledger.noteOmission('instances', entry.at ?? fn.at);
      }
      return;
    }
    this.#activations.set(fn, [...activations, entry]);

    const isInternal = entry.kind === 'exported' && (fn.isPrivate || this.#isCalledMethod(entry, fn));
    if (isInternal) this.#internalMethods.push(entry);
    else this.#queue.push(entry);
  }

  #isTemplate(value: Value): boolean {
    return value.kind === 'closure' && this.#templates.has(value.fn);
  }

  /**
   * Where to report the mistakes of a handler from another file. It is an entry point here only if this file
   * registers it, and so shows that it is called repeatedly, or supplies its error callback. Undefined
   * otherwise.
   */
  #placeOfImportedHandler(state: State, handler: Value, registration: Site): Location | undefined {
    // A base class may register a handler that passes its errors to this module's `onFailure()`.
    if (this.#isTemplate(handler)) {
      return placeOfErrorCallback(this.interpreter, state, handler, registration);
    }
    if (!isRelevant(this.interpreter, handler) || this.#isOwnRelevantFunction(state, handler)) {
      return undefined;
    }
    return registration.at.file === this.module.file
      ? registration.at
      : placeOfErrorCallback(this.interpreter, state, handler, registration);
  }

  /** Queues the functions that a value holds, each with the object that holds it as its receiver. */
  expose(state: State, value: Value, { site, ...registration }: Registration): void {
    const { interpreter } = this;
    interpreter.wiring?.exposed(state, value);
    if (interpreter.isValuesOnly || interpreter.previous) return;
    if (value.kind === 'constant' || value.kind === 'term') return;

    const isRepeated = site && (behaviourOf(registration).repeats ?? registration.concurrency);
    const at = isRepeated ? this.#placeOfImportedHandler(state, value, site) : undefined;
    if (at) {
      publish(interpreter, state, [value]);
      this.#add({
        callee: value,
        receiver: undefined,
        at,
        ...registration,
      });
      return;
    }

    const found = reachable(interpreter.values, state, [value], 'data');
    if (
      ![...found].some(
        (part) => this.#isOwnRelevantFunction(state, part) || this.#isRelevantClass(state, part),
      )
    ) {
      if (registration.route && interpreter.entry?.kind === 'module') {
        this.#idleRoutes.set(value, registration);
      }
      return;
    }
    publish(interpreter, state, [value]);
    this.#addFunctionsIn(state, value, registration);
  }

  #addFunctionsIn(state: State, value: Value, registration: Omit<Registration, 'site'>): void {
    const visited = new Set<Value>();
    const add = (part: Value, receiver: Value | undefined): void => {
      if (this.#isRelevantClass(state, part)) {
        this.#add({ callee: part, receiver: undefined, kind: 'exported' });
      } else if (this.#isOwnRelevantFunction(state, part) && closureOf(part)?.fn.kind !== 'constructor') {
        this.#add({
          callee: part,
          receiver: part.kind === 'closure' && part.fn.kind !== 'arrow' ? receiver : undefined,
          ...this.#overrideCalledBy(state, part, receiver),
          ...registration,
        });
      }
    };
    const visit = (part: Value, receiver: Value | undefined): void => {
      add(part, receiver);
      if (visited.has(part)) return;
      visited.add(part);

      if (part.kind === 'promise') visit(part.value, undefined);
      // Each name is skipped after its first visit, so that an override hides the method of its base class.
      const skipped = new Set(['prototype', 'constructor']);
      for (const object of objectsInChainOf(state, part)) {
        for (const item of object.items) visit(item, undefined);
        for (const [name, field] of object.fields) {
          if (!skipped.has(name)) visit(field, part);
          skipped.add(name);
        }
      }
    };
    visit(value, undefined);
  }

  /**
   * The location of the override that a template method calls. A mistake in the base class that arises only
   * with that override is reported there.
   */
  #overrideCalledBy(state: State, template: Value, receiver: Value | undefined): Pick<Entry, 'at'> {
    if (template.kind !== 'closure' || !this.#templates.has(template.fn)) return {};
    const overrides: IrFunction[] = [];
    for (const { fields } of objectsInChainOf(state, receiver)) {
      for (const [name, method] of fields) {
        const isOwn = method.kind === 'closure' && method.fn.at.file === this.module.file;
        if (isOwn && template.fn.names.has(name)) overrides.push(method.fn);
      }
    }
    const override = overrides.find((fn) => this.interpreter.project.mayTransact(fn)) ?? overrides[0];
    return override ? { at: override.at } : {};
  }

  /** If a class extends an imported one, finds the template methods of that base class. */
  #addTemplates(state: State, constructor: IrFunction, prototype: Value): void {
    const { project } = this.interpreter;
    const methods = state.get(prototype);
    const base = methods?.prototype && state.get(methods.prototype)?.fields.get('constructor');
    if (base?.kind !== 'closure' || base.fn.at.file === this.module.file) return;
    // An override is a method, or a function in a field: `report = () => …`.
    const overrides = [
      ...contentsOf(methods).flatMap((method) => (method.kind === 'closure' ? method.fn : [])),
      ...this.module.functions.filter(({ parent }) => parent === constructor),
    ].filter((fn) => fn !== constructor && project.mayTransact(fn));
    const baseModule = project.moduleOf(base.fn.at.file);
    const transacting = overrides.flatMap(({ name }) =>
      name !== undefined && baseModule && mayHandleErrorsOf(name, baseModule) ? name : [],
    );
    if (transacting.length > 0) project.receive(base.fn.at.file, transacting);

    const hooks = [...(methods?.fields.keys() ?? []), ...transacting].filter(
      (name) => name !== 'constructor',
    );
    for (const fn of baseModule?.functions ?? []) {
      if (hooks.some((name) => fn.names.has(name)) && project.isTransacting(fn)) this.#templates.add(fn);
    }
  }

  /** Whether a value is a class of this module that has something to do with transactions. */
  #isRelevantClass(state: State, value: Value): boolean {
    if (value.kind !== 'closure' || value.fn.at.file !== this.module.file) return false;
    const prototype = state.get(value)?.fields.get('prototype');
    if (!prototype) {
      return isConstructorFunction(value.fn, this.module) && this.#isOwnRelevantFunction(state, value);
    }
    this.#addTemplates(state, value.fn, prototype);
    return [...reachable(this.interpreter.values, state, [prototype], 'data'), value].some((method) =>
      this.#isOwnRelevantFunction(state, method),
    );
  }

  /**
   * A framework may call the method of an object literal on another object, as with mixins. So `this.logger`
   * may exist, although the literal has no such field.
   */
  #openReceiver(receiver: Value, method: IrFunction): void {
    const object = this.interpreter.shared.get(receiver);
    if (object?.kind !== 'record' || object.prototype || object.isOpen) {
      return;
    }
    const body = this.module.functions.filter(({ at }) => encloses(method.at, at));
    if (instructionsOf(body, 'read').some(({ variable }) => variable.name === 'this')) {
      this.interpreter.shared.set(receiver, { ...object, isOpen: true });
    }
  }

  /** The place of a function that a library has made is the user's call, as in `retryDecorator(publish)`. */
  #placeOfModelFunction({ callee }: Entry): Location {
    const calls = closureOf(callee)?.scopes.at(-1)?.chain ?? [];
    return (calls.findLast(({ at }) => !isModelCode(at)) ?? this.module.main).at;
  }

  #enter(entry: Entry): void {
    const { interpreter } = this;
    const fn = this.#functionOf(entry);
    if (!fn) return;
    const at = entry.at ?? (isModelCode(fn.at) ? this.#placeOfModelFunction(entry) : undefined);
    const site = at ? new Site(at).child(fn, fn.at) : new Site(fn.at);
    const isNew =
      fn.kind === 'constructor' || this.#isRelevantClass(new State(interpreter.shared), entry.callee);
    // A constructor, and a function that receives a dependency, set up the other entry points.
    const isSetUp = isNew || entry.args !== undefined;
    if (!isSetUp && interpreter.coverage.skipsAsHarmless(fn, entry.kind !== 'exported')) return;
    if (!interpreter.coverage.begin(fn)) return;

    if (entry.receiver) this.#openReceiver(entry.receiver, fn);
    interpreter.entry = entry;
    this.#withOwnSteps(() => {
      const state = initialState(interpreter, withGlobalMiddleware(interpreter, entry), site);
      const outcomes = afterErrorHandlers(
        interpreter,
        entry,
        site,
        invoke(interpreter, entry, site, { isNew, state }),
      );
      this.#finish(entry, site, isNew ? outcomes.filter(({ isThrow }) => !isThrow) : outcomes);
      if (!isNew) callAgain(interpreter, entry, site, outcomes);
    });
  }

  #finish(entry: Entry, site: Site, outcomes: readonly Result[]): void {
    const { interpreter } = this;
    for (const { state, value, isThrow, isRejection = false } of outcomes) {
      interpreter.host.exit({ state, kind: isThrow ? 'throw' : 'return', value, entry, site, isRejection });
      if (isThrow) continue;

      for (const part of reachable(interpreter.values, state, [value], 'data')) {
        // What an instance of a class holds does not count as returned.
        if (!state.get(value)?.prototype) interpreter.returned.add(part);
      }
      // The caller can call the functions that an entry point returns.
      if (state.errors.length === 0 && entry.kind !== 'module') {
        this.expose(state, value, { kind: 'exported' });
      }
    }
  }

  #drain(): void {
    for (let entry = this.#queue.shift(); entry; entry = this.#queue.shift()) this.#enter(entry);
  }

  run(): void {
    const { interpreter, module } = this;
    this.#runTopLevel();
    this.#runWiring();

    const site = scopeOf(interpreter, module);
    const state = new State(interpreter.shared);
    this.#exposeExports(state);
    this.#drain();

    for (const variable of module.variables.values()) {
      const value = interpreter.shared.get(cellOf(interpreter, site, variable))?.items[0];
      if (!value || !this.#hasUnusedFunction(state, value)) continue;
      if (value.kind === 'object' || this.#isRelevantClass(state, value)) this.#exposeUnused(state, value);
    }
    for (const method of this.#internalMethods) {
      const fn = this.#functionOf(method);
      if (fn && !interpreter.entered.has(fn)) this.#queue.push(method);
      this.#drain();
    }
    this.#enterRest();
  }

  #runTopLevel(): void {
    const { interpreter, module } = this;
    const entry: Entry = { callee: interpreter.values.undefined, receiver: undefined, kind: 'module' };
    interpreter.entry = entry;
    this.#withOwnSteps(() => {
      const { site, outcomes } = runModule(interpreter, module);
      this.#finish(entry, site, outcomes);
    });
  }

  /** Queues the functions to which other files pass a dependency. */
  #runWiring(): void {
    const { interpreter } = this;
    this.budget.spent += this.wiring.run();
    interpreter.stepsLeft = this.budget.grant;
    for (const wired of this.wiring.entries) {
      interpreter.coverage.registered(wired.callee.fn);
      this.#queue.push(wired);
    }
    // A plugin's `decorate('publish', …)` is known only now, and with it the routes that call
    // `app.publish()`.
    const routes = interpreter.attached.size > 0 ? [...this.#idleRoutes] : [];
    for (const [route, registration] of routes) {
      this.expose(new State(interpreter.shared), route, registration);
    }
  }

  #exposeExports(state: State): void {
    const { interpreter, module } = this;
    // Without a name, `exportedValue` gives all of `module.exports`.
    const names = module.exports.size > 0 ? module.exports.keys() : [undefined];
    for (const name of names) {
      const isLocal = name === undefined || typeof module.exports.get(name) === 'string';
      const value = isLocal ? exportedValue(interpreter, state, module.file, name) : undefined;
      if (!value) continue;
      this.expose(state, value, { kind: 'exported' });
      interpreter.exported.push(value);
    }
  }

  /** Whether a value holds a public function that may perform an operation, and that nothing has called. */
  #hasUnusedFunction(state: State, value: Value): boolean {
    return [...reachable(this.interpreter.values, state, [value], 'data')].some(
      (part) =>
        part.kind === 'closure' &&
        part.fn.kind !== 'constructor' &&
        this.#isOwnRelevantFunction(state, part) &&
        !this.interpreter.entered.has(part.fn) &&
        !part.fn.isPrivate,
    );
  }

  /** The methods of an object that is not exported are entered only if nothing has called them. */
  #exposeUnused(state: State, value: Value): void {
    this.expose(state, value, { kind: 'exported' });
    for (let entry = this.#queue.shift(); entry; entry = this.#queue.shift()) {
      const fn = this.#functionOf(entry);
      if (fn && (fn.kind === 'constructor' || !this.interpreter.entered.has(fn))) this.#enter(entry);
    }
  }

  /** Runs the relevant top-level functions that no entry point has reached, callers before their callees. */
  #enterRest(): void {
    const { interpreter, module } = this;
    const rest = module.functions.filter(
      (fn) => fn.depth === 1 && fn.kind !== 'constructor' && interpreter.project.isRelevant(fn),
    );
    const isCalled = (fn: IrFunction): boolean =>
      rest.some((other) => other !== fn && !interpreter.entered.has(other) && other.names.has(fn.name ?? ''));
    for (const skipsCallees of [true, false]) {
      for (const fn of rest) {
        const isSkipped = interpreter.entered.has(fn) || (skipsCallees && isCalled(fn));
        const callee = isSkipped ? undefined : closureIn(interpreter, [scopeOf(interpreter, module)], fn);
        if (callee) this.#enter({ callee, receiver: undefined, kind: 'exported' });
        this.#drain();
      }
    }
  }
}

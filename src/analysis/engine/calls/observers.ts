/*
 * Decides whether anything but a logger can observe an event, a close or a write. An effect that nothing
 * observes cannot be a recovery, so the engine treats it as a log line:
 *
 *   events.on('warning', (error) => console.warn(error));
 *   try { await transact(record); } catch (error) { events.emit('warning', error); }
 *
 * Whatever is not understood counts as observed.
 *
 * Listeners are found through the emitter's references in the IR (project/references.ts), because the engine
 * may never run the code that adds them.
 */
import { isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { STOPPING_METHODS } from '../../domain/stopping-methods.ts';
import type { Call, Instruction, InstructionOf, Location } from '../../ir/instructions.ts';
import {
  constantKeyOf,
  nodesOf,
  References,
  RESULT,
  type NextHolders,
  type Holder,
  type Node,
} from '../../project/references.ts';
import { calleeNameOf } from '../../ir/uses.ts';
import { isEmitterPackage } from '../../project/scan.ts';
import type { Interpreter, Position } from '../interpreter.ts';
import { mayEscalate } from './escalation.ts';
import { functionsAt } from './reached-code.ts';
import { isValueNamespace } from '../../../support/built-ins.ts';
import { runState } from '../run-state.ts';

/** No other process can see that an object of these libraries is closed, as the peer of a socket can. */
const LOCAL_RESOURCES = /^(?:fs|fs\/promises|stream|zlib|perf_hooks|AbortController)$/;

export const LISTENING = /^(?:on|once|addListener|prepend(?:Once)?Listener)$/;
const CLOSING: readonly string[] = [...STOPPING_METHODS, 'abort', 'end'];
const CHANGING = /^(?:set|add|push|unshift|delete|clear)$/;
const READING = /^(?:get|has|keys|values|entries|fromEntries|join|slice|at|toString|toFixed|toISOString)$/;
const CREATING = /^(?:create|open|connect)/;
/** These methods return the emitter, as in `events.on('sent', count).on('failed', exit)`. */
const CHAINING = /^(?:on|once|off)$|Listeners?$/;

/** How many calls and base classes are followed to find the library of a value. */
const MAX_LIBRARY_DEPTH = 4;

/** Following a use of a value ends in one of two ways: the use is harmless, or the value may be observed. */
const HARMLESS: NextHolders = [];
const OBSERVED: NextHolders = undefined;

const isArgumentOf = ({ code, sources }: Node, value: Node): boolean =>
  code.op === 'call' && code.args.some((arg) => sources.get(arg.value) === value);
const isBranch = ({ code }: Node): boolean => code.op === 'branch';

export class Observers {
  readonly #references: References;
  /** The listeners and helpers that have been read, so that a recursion ends. */
  readonly #visited = new Set<Node>();

  private readonly interpreter: Interpreter;

  /** @param crossesFiles - Whether values are followed into other files, as is done only for an event. */
  constructor(interpreter: Interpreter, crossesFiles: boolean) {
    this.interpreter = interpreter;
    this.#references = new References(interpreter.project, crossesFiles);
  }

  /** Where `observe` has last found a listener, a reader or an escape. */
  get lastObserver(): Location | undefined {
    const { code, fn } = this.#references.lastEscape ?? {};
    return code && 'at' in code && code.at !== fn?.at ? code.at : undefined;
  }

  /** The package or the global that a value comes from, such as `events`. Empty if that is unknown. */
  libraryOf(value: Node | undefined, depth = 0): string {
    const { code, sources } =
      (depth < MAX_LIBRARY_DEPTH ? this.#references.definitionOf(value) : undefined) ?? {};
    if (code?.op === 'import') return code.specifier.replace(/^node:/, '');
    if (code?.op === 'global') return code.name;
    if (code?.op === 'object') return this.libraryOf(sources?.get(code.prototype), depth + 1);
    if (code?.op !== 'call') return '';
    return this.libraryOf(sources?.get(code.isMethod ? code.receiver : code.callee), depth + 1);
  }

  /** The definition of a call's receiver, if that is a new object. `registry.get('job')` is none. */
  creationOf(call: Node): Node | undefined {
    const made =
      call.code.op === 'call' && this.#references.definitionOf(call.sources.get(call.code.receiver));
    if (!made) return undefined;
    const { code } = made;
    if (code.op !== 'call') return code.op === 'object' || code.op === 'list' ? made : undefined;
    return code.form === 'new' || CREATING.test(calleeNameOf(code)) ? made : undefined;
  }

  #isLogger(node: Node): boolean {
    const { code, module } = node;
    if (code.op !== 'call') return false;
    if (this.interpreter.models.isDeclaredLogger(code.path)) return true;
    if (module.functions.some(({ name }) => name === calleeNameOf(code))) return false;
    // A tracer's span has a `setStatus`, but so has a health service, which other code reads.
    return (
      calleeNameOf(code) !== 'setStatus' &&
      this.interpreter.models.isLogger(code.path, `${this.libraryOf(node)}:`) &&
      !mayEscalate(this.interpreter, functionsAt(this.interpreter, node))
    );
  }

  #isPure(node: Node): boolean {
    if (node.code.op !== 'call') return ['prim', 'step', 'load', 'list'].includes(node.code.op);
    const library = this.libraryOf(node);
    const isReading = READING.test(calleeNameOf(node.code));
    return isValueNamespace(library) || (isReading && (library === 'Object' || this.#isOnCollection(node)));
  }

  #isOnCollection(call: Node): boolean {
    const made = this.creationOf(call);
    return (
      made?.code.op === 'list' || (made?.code.op === 'call' && /^(?:Map|Set)$/.test(this.libraryOf(made)))
    );
  }

  /** Follows what is computed from written data, until it is logged. */
  readonly #followData = (user: Node, { node, keys }: Holder): NextHolders => {
    const { code } = user;
    // A store counts as a use only if the data is its key.
    if (this.#isLogger(user) || (code.op === 'store' && user.sources.get(code.key) !== node)) return HARMLESS;
    if (this.#isPure(user)) return [{ node: user, keys: [] }];
    if (code.op !== 'call') return OBSERVED;
    if (CHANGING.test(calleeNameOf(code)) && this.#isOnCollection(user)) {
      return this.#references.holdersOf(this.creationOf(user), [])?.concat({ node: user, keys: [] });
    }
    // An emitter ignores the result of a listener such as `() => failures++`.
    return keys[0] === RESULT && LISTENING.test(calleeNameOf(code)) ? HARMLESS : OBSERVED;
  };

  /** Whether a function may do more than log or count. */
  mayAct(value: Node | undefined): boolean {
    const listener = this.#references.definitionOf(value);
    if (listener?.code.op !== 'closure') return this.libraryOf(value) !== 'console';
    if (this.#visited.has(listener)) return false;
    this.#visited.add(listener);
    return nodesOf(listener.code.fn, listener.module).some((node) => {
      const { code, fn, sources } = node;
      if (code.op === 'closure') return this.mayAct(node);
      if (code.op === 'write') return code.variable.depth < fn.depth && this.observe(node);
      if (code.op !== 'call') return code.op === 'throw' || (code.op === 'store' && this.observe(node));
      if (this.#isLogger(node) || this.#isPure(node)) return false;
      return code.isMethod ? this.observe(node) : this.mayAct(sources.get(code.callee));
    });
  }

  /** Whether a store replaces `emit`, or the field that holds the emitter, with some other value. */
  #replacesEmitter(
    code: InstructionOf<'store'>,
    { sources }: Node,
    { keys }: Holder,
    emitter: Node,
  ): boolean {
    // `keys` leads to the emitter, and is empty for the emitter itself. An unknown key may be the one.
    const isReplaced = (constantKeyOf(code.key) ?? keys[0]) === (keys[0] ?? 'emit');
    const stored = this.#references.definitionOf(sources.get(code.from));
    // With several keys, as for `app.bus.events`, the store sets an object on the way to the emitter.
    const storesEmitter = keys.length > 1 ? stored?.code.op === 'object' : stored === emitter;
    return isReplaced && !storesEmitter;
  }

  /** Follows one use of an emitter, in search of a listener that may do more than log. */
  #followEmitter(user: Node, holder: Holder, emitter: Node, isEvent: (name: string) => boolean): NextHolders {
    const { code } = user;
    switch (code.op) {
      case 'store':
        return this.#replacesEmitter(code, user, holder, emitter) ? OBSERVED : HARMLESS;
      case 'load':
        // Whoever reads `events.on` or `events[name]` can add a listener.
        return LISTENING.test(constantKeyOf(code.key) ?? 'on') ? OBSERVED : HARMLESS;
      case 'call':
        return this.#followEmitterCall(code, user, holder, isEvent);
      default: {
        const isOnlyTested = isBranch(user) || (code.op === 'prim' && user.users.some(isBranch));
        return isOnlyTested ? HARMLESS : OBSERVED;
      }
    }
  }

  #followEmitterCall(
    code: Call,
    user: Node,
    { node, keys }: Holder,
    isEvent: (name: string) => boolean,
  ): NextHolders {
    // Neither the constructor of the base class nor a logger is taken to add a listener.
    if (code.form === 'super' || this.#isLogger(user)) return HARMLESS;
    const method = constantKeyOf(code.callee);
    // Only a named method of the emitter itself is understood.
    if (method === undefined || keys.length > 0 || isArgumentOf(user, node)) return OBSERVED;

    const [name, listener] = code.args.map(({ value }) => value);
    const event = constantKeyOf(name);
    const listensToEvent = LISTENING.test(method) && (event === undefined || isEvent(event));
    if (listensToEvent && this.mayAct(user.sources.get(listener))) return OBSERVED;
    return CHAINING.test(method) ? [{ node: user, keys }] : HARMLESS;
  }

  /** The use at which a queue's worker escapes, or gets a listener for `events` that may do more than log. */
  supervisorOf(worker: Node, events: RegExp): Node | undefined {
    const references = new References(this.interpreter.project, true, true);
    const made = references.definitionOf(worker);
    if (!made) return worker;
    references.escapes([{ node: made, keys: [] }], (...use) =>
      this.#followEmitter(...use, made, (name) => events.test(name)),
    );
    return references.lastEscape;
  }

  /** Whether code does more with a resource than write to it and close it, and so may notice the close. */
  #isWatched(resource: Node): boolean {
    const hasCallback = ({ code, sources }: Node): boolean =>
      code.op !== 'call' ||
      code.args.some(({ value }) => this.#references.definitionOf(sources.get(value))?.code.op === 'closure');
    const isOutput = (user: Node, { node }: Holder): boolean => {
      if (user.code.op !== 'call' || !user.code.isDiscarded) return false;
      const method = calleeNameOf(user.code);
      const closesOrWrites = CLOSING.includes(method) || (method === 'write' && !user.code.isAwaited);
      return closesOrWrites && !isArgumentOf(user, node) && !hasCallback(user);
    };
    return (
      hasCallback(resource) ||
      this.#references.escapes([{ node: resource, keys: [] }], (...use) =>
        isOutput(...use) ? HARMLESS : OBSERVED,
      )
    );
  }

  /**
   * Whether anything but a logger may notice a write, a close or an event.
   *
   * @param event - The name of the event that an `emit()` has, if it is not written there.
   */
  observe(effect: Node, event?: string): boolean {
    const { code } = effect;
    const references = this.#references;
    if (code.op !== 'call') return references.escapes(references.readersOf(effect, []), this.#followData);
    const made = this.creationOf(effect);
    if (!made) return true;
    if (CHANGING.test(calleeNameOf(code)) && this.#isOnCollection(effect)) {
      return references.escapes(references.holdersOf(made, []), this.#followData);
    }
    if (CLOSING.includes(calleeNameOf(code))) {
      return !LOCAL_RESOURCES.test(this.libraryOf(made)) || this.#isWatched(made);
    }
    if (calleeNameOf(code) !== 'emit') return true;

    // An `error` event throws if it has no listener, and an event with an unknown name may be that one.
    const name = event ?? constantKeyOf(code.args[0]?.value) ?? 'error';
    if (name === 'error') return true;
    const isOverridden =
      made.code.op === 'object' && made.code.properties.some(({ key }) => constantKeyOf(key) === 'emit');
    if (isOverridden || !isEmitterPackage(this.libraryOf(made))) return true;
    return references.escapes(references.holdersOf(made, []), (...use) =>
      this.#followEmitter(...use, made, (other) => other === name),
    );
  }
}

/** Whether a handler of the path's errors has created an object. Closing it stops nothing that ran before. */
export const isMadeByHandler = ({ errors }: State, creation: Site | undefined): boolean =>
  errors.some(({ origins }) =>
    origins.some(({ handler }) => handler && creation && isWithin(creation, handler)),
  );

/** For an event or a write after an error, the code that may observe it, if that has a place. */
export const observersOf = runState(() => new Map<Site, Location | undefined>());

const answers = runState(() => new Map<Site, boolean>());

/**
 * Whether an assignment or a method call after an error has no effect that could be a recovery.
 *
 * @param event - The first argument of a call, if it is a known string.
 */
export function isUnobserved(
  interpreter: Interpreter,
  state: State,
  code: Instruction,
  { frame, site }: Position,
  event?: string,
): boolean {
  const method = code.op === 'call' ? calleeNameOf(code) : undefined;
  const isClose = CLOSING.includes(method ?? '');
  // An instruction without a method is an assignment.
  const isEffect = method === undefined || method === 'emit' || isClose || CHANGING.test(method);
  const module = isEffect ? interpreter.project.moduleOf(code.at.file) : undefined;
  if (!module || !frame) return false;

  const key = event === undefined ? site : site.child(interpreter.values.constant(event), site.at);
  const known = answers(interpreter).get(key);
  if (known !== undefined) return known;

  const observers = new Observers(interpreter, method === 'emit');
  const effect = nodesOf(frame.closure.fn, module).find((node) => node.code === code);
  const made = isClose && effect ? observers.creationOf(effect) : undefined;
  // The handler closes a library's object that it has just created itself.
  const isTemporary =
    made?.code.op === 'call' &&
    made.fn === effect?.fn &&
    observers.libraryOf(made) !== '' &&
    isMadeByHandler(state, frame.site.child(made.code, made.code.at));
  const answer = isTemporary || (effect !== undefined && !observers.observe(effect, event));
  answers(interpreter).set(key, answer);
  if (!answer) observersOf(interpreter).set(site, observers.lastObserver);
  return answer;
}

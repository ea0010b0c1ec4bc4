/*
 * Finds the listeners that recover after a failure event. The engine does not execute listeners, so this
 * reads their code, and that of the functions which they mention:
 *
 *   events.on('broken', () => { producer = create(); }); // recovers
 *   events.on('broken', (error) => alerts.post(error));  // may, but is not seen to
 *
 * An RxJS subject counts as an event that is named after its variable or field.
 */
import { onceByKey, oncePer } from '../../../support/memoize.js';
import { reachableFrom } from '../../../support/work-list.js';
import { looksLikeProducer } from '../../name-guesses/clients.js';
import { looksLikeRecovery, looksLikeRenewal } from '../../name-guesses/recovery.js';
import { contains } from '../../domain/sites.js';
import { STOPPING_METHODS } from '../../domain/stopping-methods.js';
import type { Call, IrFunction, IrModule, Item } from '../../ir/instructions.js';
import { calleeNameOf, instructionsOf, isUnused } from '../../ir/uses.js';
import { readSource } from '../../project/file-system.js';
import { errorHandlerFilesNear, filesMentioningNear, importersOf } from '../../project/package-index.js';
import { loadModule } from '../../project/parse.js';
import { find, keyOf, nodesOf, type Node } from '../../project/references.js';
import { isOwnPath } from '../../project/resolution/packages.js';
import { exportersOfImport, importedFiles } from '../../project/source-files.js';
import { isTestFile } from '../../project/test-files.js';
import type { AnalysisScope } from '../../selection/scope.js';
import type { Interpreter } from '../interpreter.js';
import { LISTENING, Observers } from './observers.js';
import { isExit } from './reached-code.js';

type LintedFile = AnalysisScope & { readonly file: string };

const isRecoveringName = (name: string): boolean =>
  looksLikeRecovery(name) || STOPPING_METHODS.includes(name) || looksLikeRenewal(name);

/** Whether an instruction exits, stops something, or closes, creates or assigns a producer. */
function recovers(node: Node): boolean {
  const { code, fn } = node;
  if (isExit(node)) return true;
  if (code.op === 'call') return isRecoveringName(calleeNameOf(code));
  if (code.op === 'write') return code.variable.depth < fn.depth && looksLikeProducer(code.variable.name);
  return code.op === 'store' && looksLikeProducer(keyOf(code.key) ?? '');
}

/** A function of the project. */
interface Code {
  readonly module: IrModule;
  readonly fn: IrFunction;
}

/** The functions that a module declares or imports under some names. */
function functionsNamed(names: ReadonlySet<string>, module: IrModule, scope: AnalysisScope): Code[] {
  const declaredIn = (owner: IrModule | undefined, isWanted: (name: string) => boolean): Code[] =>
    owner?.functions.flatMap((fn) =>
      fn.name !== undefined && isWanted(fn.name) ? { module: owner, fn } : [],
    ) ?? [];
  const { root, parser } = scope;
  const imported = [...module.imports]
    .filter(([local]) => names.has(local))
    .flatMap(([local, binding]) =>
      (root === undefined ? [] : exportersOfImport(binding, module.file, root))
        .filter((file) => root !== undefined && isOwnPath(file, root))
        .flatMap((file) => declaredIn(loadModule(file, parser), (name) => name === (binding.name ?? local))),
    );
  return [...declaredIn(module, (name) => names.has(name)), ...imported];
}

/** The instructions of some functions, and of all that they contain or mention. */
function nodesReachedFrom(start: readonly Code[], scope: AnalysisScope): Node[] {
  const reached = new Map(start.map(({ fn, module }) => [fn, module]));
  for (const [fn, module] of reached) {
    for (const inner of module.functions) if (inner.parent === fn) reached.set(inner, module);
    for (const named of functionsNamed(fn.names, module, scope)) reached.set(named.fn, named.module);
  }
  return [...reached].flatMap(([fn, module]) => nodesOf(fn, module));
}

interface Listener {
  /** Undefined if the name is not a literal. */
  readonly event: string | undefined;
  readonly functions: readonly Code[];
  /** It is taken to recover, whatever its functions do. */
  readonly isTrusted?: boolean;
}

/** Whether some code may wait for the function of that name, and then act. */
const hasWaitingCaller = (name: string, { file }: IrModule, { root, parser }: AnalysisScope): boolean =>
  [file, ...(root === undefined ? [] : filesMentioningNear(file, root, name))]
    .flatMap((other) => loadModule(other, parser)?.functions ?? [])
    .some((fn) => instructionsOf([fn], 'call').some((one) => one.path.includes(name) && !isUnused(one, fn)));

/**
 * The function that has `once(events, 'failed')` is a listener. At the top level, the callback of its
 * `then()` is. Any other code that follows may recover, and so may a `throw`.
 */
function waiterOf(event: string, call: Call, module: IrModule, scope: AnalysisScope): Listener {
  const fn = module.functions.findLast(({ at }) => contains(at, call.at)) ?? module.main;
  const chain = instructionsOf([fn], 'call').findLast(({ at }) => contains(at, call.at)) ?? call;
  const waiters = fn.depth > 0 ? [fn] : module.functions.filter(({ at }) => contains(chain.at, at));
  const functions = waiters.map((one) => ({ module, fn: one }));
  const nodes = nodesReachedFrom(functions, scope);
  const isWaitedFor = fn.depth > 0 ? !fn.name || hasWaitingCaller(fn.name, module, scope) : chain.isAwaited;
  const mayRecover = isWaitedFor || nodes.length === 0 || nodes.some(({ code }) => code.op === 'throw');
  return { event, functions, isTrusted: mayRecover };
}

/** The listener in an argument. It may be written as `() => …`, `restart` or `this.stop.bind(this)`. */
function listenerIn({ at }: Item, module: IrModule, scope: AnalysisScope): Omit<Listener, 'event'> {
  const inline = module.functions.flatMap((fn) => (contains(at, fn.at) ? { module, fn } : []));
  if (inline.length > 0) return { functions: inline };
  const text = readSource(module.file)?.slice(at.start, at.end);
  const names = new Set(text?.match(/[\w$#]+/g));
  const functions = functionsNamed(names, module, scope);
  return { functions, isTrusted: functions.length === 0 && [...names].some(isRecoveringName) };
}

function listenersAddedBy(call: Call, module: IrModule, scope: AnalysisScope): Listener[] {
  const [first, second] = call.args;
  if (first && calleeNameOf(call) === 'subscribe') {
    return call.path.map((event) => ({ event, ...listenerIn(first, module, scope) }));
  }
  if (!first || !second || !LISTENING.test(calleeNameOf(call))) return [];
  const awaited = keyOf(second.value);
  if (awaited !== undefined) return [waiterOf(awaited, call, module, scope)];
  const event = keyOf(first.value);
  // As in `for (const signal of SIGNALS) process.on(signal, shutdown)`.
  if (event === undefined && call.path[0] === 'process') return [];
  return [{ event, ...listenerIn(second, module, scope) }];
}

function listenersIn(module: IrModule, scope: LintedFile): Listener[] {
  const decorated = module.functions.flatMap((fn) =>
    fn.decorators.flatMap(({ name = '', text, argumentPaths }) => {
      // `@OnEvent(Events.Failed)` listens to the linted file only if that has the same constant.
      const constant = name === 'OnEvent' && argumentPaths[0]?.at(-1);
      if (constant && !readSource(scope.file)?.includes(constant)) return [];
      const event = name === 'OnEvent' && !text?.includes('*') ? text : undefined;
      return /^On\w*(?:Event|Failed)$/.test(name) ? { event, functions: [{ module, fn }] } : [];
    }),
  );
  const calls = instructionsOf(module.functions, 'call');
  return [...calls.flatMap((call) => listenersAddedBy(call, module, scope)), ...decorated];
}

/** The files that may listen to an event of the linted file. */
function filesListeningTo(event: string | undefined, { file, root, cwd }: LintedFile): string[] {
  if (root === undefined) return [file];
  const others = [
    ...importersOf(file, root),
    ...importedFiles(file, root).filter((other) => isOwnPath(other, root)),
    ...errorHandlerFilesNear(file, root),
    ...[event ?? '', '@OnEvent'].flatMap((name) => filesMentioningNear(file, root, name)),
  ];
  return [...new Set([file, ...others])].filter((other) => {
    const text = readSource(other) ?? '';
    const listens = /\b(?:on|once|subscribe|asObservable|\w+Listener)\(|@On/.test(text);
    return listens && (other === file || !isTestFile(other, text, cwd));
  });
}

/** The listeners of some events, and of those that they emit. They are matched by the event's name alone. */
function listenersTo(events: readonly (string | undefined)[], linted: LintedFile): Listener[] {
  const found: Listener[] = [];
  reachableFrom(events, (event) => {
    const modules = filesListeningTo(event, linted).flatMap((file) => loadModule(file, linted.parser) ?? []);
    const listeners = modules
      .flatMap((module) => listenersIn(module, linted))
      .filter((listener) => event === undefined || (listener.event ?? event) === event);
    found.push(...listeners);
    const emitted = listeners
      .flatMap(({ functions }) => nodesReachedFrom(functions, linted))
      .flatMap(({ code }) =>
        code.op === 'call' && calleeNameOf(code) === 'emit' ? (keyOf(code.args[0]?.value) ?? []) : [],
      );
    // As in `failures$ = this.subject.asObservable()`.
    const views = modules.flatMap(({ aliases }) =>
      [...(aliases.get('asObservable') ?? [])].filter((name) => aliases.get(event ?? '')?.has(name)),
    );
    return [...emitted, ...views];
  });
  return found;
}

const isRecovering = ({ isTrusted = false, functions }: Listener, linted: LintedFile): boolean =>
  isTrusted || nodesReachedFrom(functions, linted).some(recovers);

export const hasRecoveringListener = (events: readonly (string | undefined)[], linted: LintedFile): boolean =>
  listenersTo(events, linted).some((listener) => isRecovering(listener, linted));

/** The listeners of an event that do more than log or count. One that may be another event's must recover. */
export const actingListenersOf = oncePer((interpreter: Interpreter) =>
  onceByKey((event: string | undefined): Listener[] => {
    const { options, linted } = interpreter.project;
    const mayAct = ({ fn, module }: Code): boolean =>
      new Observers(interpreter, true).mayAct(find(module, 'closure', fn)[0]);
    const scope = { ...options, file: linted.file };
    return listenersTo([event], scope).filter(
      (one) => isRecovering(one, scope) || (one.event !== undefined && one.functions.some(mayAct)),
    );
  }),
);

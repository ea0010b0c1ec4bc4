/*
 * Finds the listeners that recover after a failure event. The engine does not execute listeners, so this
 * reads their code, and that of the functions which they mention:
 *
 *   events.on('broken', () => { producer = create(); }); // recovers
 *   events.on('broken', (error) => alerts.post(error));  // may, but is not seen to
 *
 * An RxJS subject counts as an event that is named after its variable or field.
 */
import { cachedIn, oncePer } from '../../../support/memoize.ts';
import { looksLikeFactory, looksLikeProducer } from '../../name-guesses/clients.ts';
import { looksLikeRecovery, looksLikeRenewal } from '../../name-guesses/recovery.ts';
import { encloses, type Site } from '../../domain/sites.ts';
import { STOPPING_METHODS } from '../../domain/stopping-methods.ts';
import type { Call, Decorator, IrModule, Item, Location } from '../../ir/instructions.ts';
import { calleeNameOf, instructionsOf, isUnused } from '../../ir/uses.ts';
import { readSource } from '../../project/file-system.ts';
import { errorHandlerFilesNear, filesMentioningNear, importersOf } from '../../project/package-index.ts';
import { loadModule } from '../../project/parse.ts';
import { constantKeyOf, type Node } from '../../project/references.ts';
import { isOwnPath } from '../../project/resolution/packages.ts';
import { mentions } from '../../project/scan.ts';
import { importedFiles } from '../../project/source-files.ts';
import { isTestFile } from '../../project/test-files.ts';
import type { AnalysisScope } from '../../selection/scope.ts';
import { onlyValueOf } from '../collections/batches.ts';
import type { Interpreter } from '../interpreter.ts';
import { eventAtPath, eventInArgument, matchesPattern, type EventName } from './event-names.ts';
import {
  declaredFunctions,
  isEndOfStream,
  nodesReachedFrom,
  type ProjectFunction,
} from './mentioned-code.ts';
import { LISTENING } from './observers.ts';
import { isExit } from './reached-code.ts';

type LintedFile = AnalysisScope & { readonly file: string };

const isRecoveringName = (name: string): boolean =>
  looksLikeRecovery(name) || STOPPING_METHODS.includes(name) || looksLikeRenewal(name);

/**
 * Whether a call is on what its own function has just made, as in `const mail = open(); …; mail.close();`.
 */
function isOnTemporary({ code, sources, fn }: Node): boolean {
  const receiver = code.op === 'call' && code.isMethod ? sources.get(code.receiver) : undefined;
  if (receiver?.code.op !== 'read' || receiver.code.variable.depth !== fn.depth || fn.depth === 0) {
    return false;
  }
  const value = onlyValueOf(receiver.code.variable, receiver);
  const made = value?.code.op === 'await' ? value.sources.get(value.code.from) : value;
  return made?.code.op === 'call' && (made.code.form === 'new' || looksLikeFactory(calleeNameOf(made.code)));
}

/** Whether an instruction exits, stops something, or closes, creates or assigns a producer. */
function recovers(node: Node): boolean {
  const { code, fn } = node;
  if (isExit(node)) return true;
  if (code.op === 'call') return isRecoveringName(calleeNameOf(code)) && !isOnTemporary(node);
  if (code.op === 'write') return code.variable.depth < fn.depth && looksLikeProducer(code.variable.name);
  return code.op === 'store' && looksLikeProducer(constantKeyOf(code.key) ?? '');
}

/** An event that a failure leads to. */
export interface Emission extends EventName {
  /** An `emit()`, a subject's `next()`, or a job queue that reports a failed job. */
  readonly by: 'emit' | 'next' | 'queue';
  /** The call that emits it. A queue has none. */
  readonly at?: Location | undefined;
  /** The files of that call and of those that lead to it. */
  readonly files?: readonly string[];
}

interface Listener {
  /** What adds it: a call such as `on()`, `subscribe()`, `@OnEvent()` or `@OnQueueFailed()`. */
  readonly kind: 'call' | 'subscriber' | 'decorator' | 'queue-decorator';
  readonly event: EventName;
  readonly functions: readonly ProjectFunction[];
  /** It counts as a recovery, whatever its functions do. */
  readonly isAssumedToRecover?: boolean;
}

type ListenerCode = Pick<Listener, 'functions' | 'isAssumedToRecover'>;

/** Whether some code may wait for the function of that name, and then act. */
const hasWaitingCaller = (name: string, { file }: IrModule, { root, parser }: AnalysisScope): boolean =>
  [file, ...(root === undefined ? [] : filesMentioningNear(file, root, name))]
    .flatMap((other) => loadModule(other, parser)?.functions ?? [])
    .some((fn) =>
      instructionsOf([fn], 'call').some((call) => call.path.includes(name) && !isUnused(call, fn)),
    );

/**
 * The listener of `once(events, 'failed')`: the function that contains the call or, at the top level, the
 * callback of its `then()`. It is taken to recover if other code continues after it, if it may throw, or if
 * none of its code is found.
 */
function waiterOf(call: Call, module: IrModule, scope: AnalysisScope): ListenerCode {
  const fn = module.functions.findLast(({ at }) => encloses(at, call.at)) ?? module.main;
  const chain = instructionsOf([fn], 'call').findLast(({ at }) => encloses(at, call.at)) ?? call;
  const waiters = fn.depth > 0 ? [fn] : module.functions.filter(({ at }) => encloses(chain.at, at));
  const functions = waiters.map((waiter) => ({ module, fn: waiter }));

  const nodes = nodesReachedFrom(functions, scope);
  const mayBeContinued =
    fn.depth > 0 ? !fn.name || hasWaitingCaller(fn.name, module, scope) : chain.isAwaited;
  const mayRecover = mayBeContinued || nodes.length === 0 || nodes.some(({ code }) => code.op === 'throw');
  return { functions, isAssumedToRecover: mayRecover };
}

/** The listener in an argument. It may be written as `() => …`, `restart` or `this.stop.bind(this)`. */
function listenerIn({ at }: Item, module: IrModule, scope: AnalysisScope): ListenerCode {
  const inline = module.functions.flatMap((fn) => (encloses(at, fn.at) ? { module, fn } : []));
  if (inline.length > 0) return { functions: inline };
  const text = readSource(module.file)?.slice(at.start, at.end);
  const names = new Set(text?.match(/[\w$#]+/g));
  const functions = declaredFunctions(names, module, scope);
  return { functions, isAssumedToRecover: functions.length === 0 && [...names].some(isRecoveringName) };
}

/** The code that a subject's `next()` runs: the operators in `pipe()`, and the subscriber. */
function subscriberOf(call: Call, module: IrModule, scope: AnalysisScope): ListenerCode {
  const [observer] = call.args;
  const given = observer ? listenerIn(observer, module, scope) : { functions: [] };
  const operators = instructionsOf(module.functions, 'call')
    .filter((other) => calleeNameOf(other) === 'pipe' && other.at.start === call.at.start)
    .flatMap(({ args }) => args)
    .flatMap(({ at }) => module.functions.filter((fn) => encloses(at, fn.at)))
    .map((fn) => ({ module, fn }));
  const endings = given.functions.filter(isEndOfStream);
  const functions = given.functions.filter(({ fn }) => !endings.some((end) => encloses(end.fn.at, fn.at)));
  return { ...given, functions: [...operators, ...functions] };
}

function listenersAddedBy(call: Call, module: IrModule, scope: AnalysisScope): Listener[] {
  if (calleeNameOf(call) === 'subscribe') {
    const code = subscriberOf(call, module, scope);
    return call.path.map((text) => ({ kind: 'subscriber', event: { text }, ...code }));
  }
  const [first, second] = call.args;
  if (!first || !second || !LISTENING.test(calleeNameOf(call))) return [];
  // In `await once(events, 'failed')`, the name is the second argument.
  const awaited = constantKeyOf(second.value);
  if (awaited !== undefined) {
    return [{ kind: 'call', event: { text: awaited }, ...waiterOf(call, module, scope) }];
  }
  const event = eventInArgument(first, module, scope);
  // An unknown event of the process is a signal: `for (const signal of SIGNALS) process.on(signal, stop)`.
  if (event.text === undefined && call.path[0] === 'process') return [];
  return [{ kind: 'call', event, ...listenerIn(second, module, scope) }];
}

function listenersDeclaredBy(
  decorator: Decorator,
  method: ProjectFunction,
  scope: AnalysisScope,
): Listener[] {
  const { name = '', texts, argumentPaths } = decorator;
  if (!/^On\w*(?:Event|Failed)$/.test(name)) return [];
  const functions = [method];
  if (/Queue|Worker/.test(name)) return [{ kind: 'queue-decorator', event: {}, functions }];
  if (texts.length === 0) {
    const event = eventAtPath(argumentPaths[0] ?? [], method.module, scope);
    return [{ kind: 'decorator', event, functions }];
  }
  // A list may have the parts of one name, as in `@OnEvent(['order', 'failed'])`, or several names.
  const names = new Set([texts.join('.'), ...texts]);
  return [...names].map((text) => ({ kind: 'decorator', event: { text }, functions }));
}

function listenersIn(module: IrModule, scope: AnalysisScope): Listener[] {
  const decorated = module.functions.flatMap((fn) =>
    fn.decorators.flatMap((decorator) => listenersDeclaredBy(decorator, { module, fn }, scope)),
  );
  const calls = instructionsOf(module.functions, 'call');
  return [...calls.flatMap((call) => listenersAddedBy(call, module, scope)), ...decorated];
}

/** Whether a listener may get an event. They are matched by name, whatever their emitters are. */
function hears({ kind, event }: Listener, emission: Emission): boolean {
  if (kind === 'queue-decorator') return emission.by === 'queue';
  if (emission.by === 'next' && kind !== 'subscriber') return false;
  const { text, constant } = event;
  if (text !== undefined && emission.text !== undefined) {
    return kind === 'decorator' ? matchesPattern(text, emission.text) : text === emission.text;
  }
  // A name is unknown, so only a constant can tell the events apart.
  if (constant === undefined) return true;
  if (emission.constant !== undefined) return constant === emission.constant;
  // Only the listener has a constant. A decorator counts only if the emitting files mention that constant.
  const { files = [] } = emission;
  return kind !== 'decorator' || files.some((file) => mentions(readSource(file) ?? '', constant));
}

/** The files that may listen to an event of the linted file. */
function filesListeningTo({ text, constant }: EventName, { file, root, cwd }: LintedFile): string[] {
  if (root === undefined) return [file];
  const spellings = [text ?? '', ...(constant === undefined ? [] : [constant]), '@OnEvent'];
  const others = [
    ...importersOf(file, root),
    ...importedFiles(file, root).filter((other) => isOwnPath(other, root)),
    ...errorHandlerFilesNear(file, root),
    ...spellings.flatMap((name) => filesMentioningNear(file, root, name)),
  ];
  return [...new Set([file, ...others])].filter((other) => {
    const source = readSource(other) ?? '';
    const listens = /\b(?:on|once|subscribe|asObservable|\w+Listener)\(|@On/.test(source);
    return listens && (other === file || !isTestFile(other, source, cwd));
  });
}

/** The event that an instruction of a listener emits in turn. */
function emissionsBy({ code, module }: Node, scope: AnalysisScope): Emission[] {
  if (code.op !== 'call') return [];
  const files = [module.file];
  const subject = calleeNameOf(code) === 'next' ? code.path.at(-2) : undefined;
  if (subject !== undefined) return [{ by: 'next', text: subject }];
  const [first] = code.args;
  if (!first || !/^emit(?:Async)?$/.test(calleeNameOf(code))) return [];
  const event = eventInArgument(first, module, scope);
  // An unknown name would match every listener.
  return event.text === undefined ? [] : [{ by: 'emit', ...event, files }];
}

/** The observables that pass on a subject's values, as in `failures$ = this.subject.asObservable()`. */
function viewsOf({ text = '' }: Emission, { aliases }: IrModule): Emission[] {
  return [...(aliases.get('asObservable') ?? [])]
    .filter((name) => aliases.get(text)?.has(name))
    .map((name) => ({ by: 'next', text: name }));
}

/** Adds the constant that an `emit()` is given. The engine has no text for one that is imported. */
function withConstant(emission: Emission, scope: AnalysisScope): Emission {
  const { at } = emission;
  const module = at && emission.by === 'emit' && loadModule(at.file, scope.parser);
  if (!module) return emission;
  const call = instructionsOf(module.functions, 'call').find(
    (other) => other.at.start === at.start && other.at.end === at.end,
  );
  const [first] = call?.args ?? [];
  const written = first && eventInArgument(first, module, scope);
  return { ...emission, text: emission.text ?? written?.text, constant: written?.constant };
}

/** Whether a listener of some events, or of those that their listeners emit, is seen to recover. */
export function hasRecoveringListener(emissions: readonly Emission[], linted: LintedFile): boolean {
  const queue = emissions.map((emission) => withConstant(emission, linted));
  for (const emission of queue) {
    const files = filesListeningTo(emission, linted);
    const modules = files.flatMap((file) => loadModule(file, linted.parser) ?? []);
    const listeners = modules
      .flatMap((module) => listenersIn(module, linted))
      .filter((listener) => hears(listener, emission));
    const nodes = listeners.flatMap(({ functions }) => nodesReachedFrom(functions, linted));
    if (listeners.some(({ isAssumedToRecover }) => isAssumedToRecover) || nodes.some(recovers)) return true;

    const following = [
      ...nodes.flatMap((node) => emissionsBy(node, linted)),
      ...modules.flatMap((module) => viewsOf(emission, module)),
    ];
    for (const next of following) {
      if (!queue.some(({ by, text }) => by === next.by && text === next.text)) queue.push(next);
    }
  }
  return false;
}

/** The event that the call at a site emits. */
export function emissionAt(site: Site, by: Emission['by'], text: string | undefined): Emission {
  const files = new Set(site.chain.map(({ at }) => at.file));
  return { by, text, at: site.at, files: [...files] };
}

const searchOf = oncePer(({ project }: Interpreter) => {
  const linted = { ...project.options, file: project.linted.file };
  const search = (_key: string, emission: Emission): boolean => hasRecoveringListener([emission], linted);
  return cachedIn(new Map<string, boolean>(), search);
});

/** Like {@link hasRecoveringListener}, for the engine and the checks, which ask once for each path. */
export const isRecoveredByListener = (interpreter: Interpreter, emission: Emission): boolean =>
  searchOf(interpreter)(JSON.stringify(emission), emission);

/** Whether a listener of a signal awaits something, as a graceful shutdown does before it exits. */
export function hasWaitingSignalListener({ project }: Interpreter, signal: string): boolean {
  const linted = { ...project.options, file: project.linted.file };
  const others = filesListeningTo({ text: signal }, linted).filter((file) => file !== linted.file);
  const modules = [project.linted, ...others.flatMap((file) => loadModule(file, linted.parser) ?? [])];
  return modules.some((module) =>
    instructionsOf(module.functions, 'call').some((call) => {
      const [event, listener] = call.args;
      if (!event || !listener || call.path[0] !== 'process' || !LISTENING.test(calleeNameOf(call))) {
        return false;
      }
      // The name is not known in `for (const name of SIGNALS) process.on(name, stop)`.
      if ((constantKeyOf(event.value) ?? signal) !== signal) return false;
      const { functions } = listenerIn(listener, module, linted);
      return nodesReachedFrom(functions, linted).some(({ code }) => code.op === 'await');
    }),
  );
}

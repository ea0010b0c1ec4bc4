/*
 * Finds the errors of Kafka that the code around a call names. They are evidence of what the call's receiver
 * is.
 */
import { namesKafkaError, namesLibrdkafkaError, namesTransactionError } from '../../name-guesses/kafka.ts';
import { oncePer } from '../../../support/memoize.ts';
import { isCanonicalName } from '../../../taxonomy/index.ts';
import { encloses } from '../../domain/sites.ts';
import type { Invocation, Interpreter } from '../../engine/interpreter.ts';
import type { Call, Instruction, IrFunction, IrModule, Location } from '../../ir/instructions.ts';
import { operandsOf } from '../../ir/liveness.ts';
import { instructionsOf } from '../../ir/uses.ts';
import { isModelCode } from '../../project/project.ts';

/** A call in the project's source, with the code around it. */
export interface WrittenCall {
  readonly module: IrModule;
  readonly fn: IrFunction;
  readonly code: Call;
}

export function writtenCallOf(
  { project }: Interpreter,
  { code, frame }: Invocation,
): WrittenCall | undefined {
  // With `abort = promisify(producer.abortTransaction)`, a model makes the call that `abort()` stands for.
  while (frame?.parent && isModelCode(frame.closure.fn.at)) {
    const { at } = frame.site;
    frame = frame.parent;
    code = instructionsOf([frame.closure.fn], 'call').find((call) => call.at === at);
  }
  const module = code && project.moduleOf(code.at.file);
  return module && code && frame && { module, fn: frame.closure.fn, code };
}

/**
 * Whether one of the names passes a test, or stands for a function or constant of the file that uses such a
 * name.
 */
function usesName(module: IrModule, names: ReadonlySet<string>, test: (name: string) => boolean): boolean {
  const helpers = module.functions.filter(({ name }) => name !== undefined && names.has(name));
  const used = new Set([names, ...helpers.map((helper) => helper.names)].flatMap((set) => [...set]));
  if ([...used].some(test)) return true;
  // `const RETRIABLE = ['TimeoutException']` makes `RETRIABLE` a holder of that name.
  return [...module.aliases].some(([name, holders]) => test(name) && !holders.isDisjointFrom(names));
}

/** Whether a function names an exception of KIP-1050 by its Java name, anywhere in its body. */
export const namesException = (module: IrModule, fn: IrFunction): boolean =>
  usesName(module, fn.names, isCanonicalName);

/** Whether a function names an error of Kafka's transactions in any spelling, if only as a key. */
export const mentionsTransactionError = oncePer(
  (fn: IrFunction, module: IrModule): boolean =>
    usesName(module, fn.names, namesTransactionError) ||
    instructionsOf([fn], 'object').flatMap(namesIn).some(namesTransactionError),
);

/** The variables, properties and strings that an instruction uses. */
function namesIn(code: Instruction): string[] {
  if (code.op === 'closure') return [...code.fn.names];
  if (code.op === 'read') return [code.variable.name];
  if (code.op === 'global' || code.op === 'import') return [code.name ?? ''];
  return operandsOf(code).flatMap((operand) =>
    typeof operand === 'object' && typeof operand.constant === 'string' ? operand.constant : [],
  );
}

interface Handler {
  readonly at: Location;
  /** The other awaited calls whose errors it receives. */
  readonly others: readonly Call[];
}

/** The `.catch()` that is chained to a call, or else the `catch` clause around it. */
function handlerOf(call: Call, fn: IrFunction): Handler | undefined {
  const calls = instructionsOf([fn], 'call');
  // In `send().catch(…)`, both calls start at the same place, and the outer one ends later.
  const chained = calls.find(
    ({ at, path }) => path.at(-1) === 'catch' && at.start === call.at.start && at.end > call.at.end,
  );
  if (chained) return { at: { ...chained.at, start: call.at.end }, others: [] };

  const handler = fn.blocks.find(({ instructions }) => instructions.includes(call))?.handler;
  const clause = handler?.instructions[0];
  if (clause?.op !== 'catch' || clause.isFinally) return undefined;
  const guarded = fn.blocks.flatMap((block) => (block.handler === handler ? block.instructions : []));
  return {
    at: clause.at,
    others: calls.filter((other) => other !== call && other.isAwaited && guarded.includes(other)),
  };
}

const receiverOf = ({ path }: Call): string => path.slice(0, -1).join('.');

/** Whether a call has a handler that gets the errors of no other receiver. */
export const hasOwnHandler = (call: Call, fn: IrFunction): boolean =>
  handlerOf(call, fn)?.others.every((other) => receiverOf(other) === receiverOf(call)) === true;

function isNamedInHandler({ module, fn, code }: WrittenCall, test: (name: string) => boolean): boolean {
  const handler = handlerOf(code, fn);
  if (!handler) return false;
  const instructions = fn.blocks.flatMap((block) => block.instructions);
  const names = instructions.filter(({ at }) => encloses(handler.at, at)).flatMap(namesIn);
  return usesName(module, new Set(names), test);
}

/**
 * Whether the handler of a call names an error that only Kafka has.
 *
 * @param mayShareHandler - Whether that counts if calls on other receivers have the same handler. In
 *   `try { await publish(); await session.commitTransaction(); }`, the error says nothing about `session`.
 */
export function handlesKafkaError(call: WrittenCall, mayShareHandler: boolean): boolean {
  // Any program can declare a class called `AbortableError`.
  const declaresIt = call.module.functions.some(({ name }) => name === 'AbortableError');
  const isKafkas = (name: string): boolean =>
    namesKafkaError(name) && !(declaresIt && name.startsWith('AbortableError'));
  return (mayShareHandler || hasOwnHandler(call.code, call.fn)) && isNamedInHandler(call, isKafkas);
}

/**
 * Whether a call's handler or callback names a flag or a code that only librdkafka has. `isFatal` does not
 * count, because any library may have that flag.
 */
export function handlesLibrdkafkaError(
  call: WrittenCall,
  callback: IrFunction | undefined,
  mayShareHandler: boolean,
): boolean {
  if (callback && !isModelCode(callback.at)) {
    return usesName(call.module, callback.names, namesLibrdkafkaError);
  }
  return (
    (mayShareHandler || hasOwnHandler(call.code, call.fn)) && isNamedInHandler(call, namesLibrdkafkaError)
  );
}

export const handlesTimeoutException = (call: WrittenCall): boolean =>
  isNamedInHandler(call, (name) => name === 'TimeoutException');

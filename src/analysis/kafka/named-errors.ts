/*
 * Finds the errors of Kafka that the code around a call names. They are evidence of what the call's receiver
 * is.
 */
import { namesKafkaError } from '../../clients/looks-like-kafka.js';
import { isCanonicalName } from '../../taxonomy/index.js';
import { contains } from '../domain/sites.js';
import type { Call, Instruction, IrFunction, IrModule, Location } from '../ir/instructions.js';
import { operandsOf } from '../ir/liveness.js';
import { instructionsOf } from '../ir/uses.js';

/**
 * Whether one of the names passes a test, or stands for a function or constant of the file that uses such a
 * name.
 */
function leadsTo(module: IrModule, names: ReadonlySet<string>, test: (name: string) => boolean): boolean {
  const helpers = module.functions.filter(({ name }) => name !== undefined && names.has(name));
  const used = new Set([names, ...helpers.map((helper) => helper.names)].flatMap((set) => [...set]));
  return (
    [...used].some(test) ||
    [...module.aliases].some(
      ([name, holders]) => test(name) && [...holders].some((holder) => names.has(holder)),
    )
  );
}

/** Whether a function names an exception of KIP-1050 by its Java name, anywhere in its body. */
export const namesException = (module: IrModule, fn: IrFunction): boolean =>
  leadsTo(module, fn.names, isCanonicalName);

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

/**
 * Whether the handler of a call names an error that only Kafka has.
 *
 * @param mayShareHandler - Whether that counts if calls on other receivers have the same handler. In
 *   `try { await publish(); await session.commitTransaction(); }`, the error says nothing about `session`.
 */
export function handlesKafkaError(
  module: IrModule,
  fn: IrFunction,
  call: Call,
  mayShareHandler: boolean,
): boolean {
  const handler = handlerOf(call, fn);
  if (!handler) return false;
  if (!mayShareHandler && handler.others.some((other) => receiverOf(other) !== receiverOf(call))) {
    return false;
  }
  const code = fn.blocks.flatMap(({ instructions }) => instructions);
  const names = code.filter(({ at }) => contains(handler.at, at)).flatMap(namesIn);
  return leadsTo(module, new Set(names), namesKafkaError);
}

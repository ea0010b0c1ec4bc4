/* The emitters of Node.js that call a listener in a way of their own. */
import { reachableFrom } from '../../support/work-list.ts';
import { objectsInChainOf } from '../domain/prototypes.ts';
import { libraryNameOf, constantTextOf, type Value } from '../domain/values.ts';
import { listenersFor } from '../engine/calls/added-listeners.ts';
import { functionsIn, irNodesIn, mayReach } from '../engine/calls/reached-code.ts';
import { isStream } from '../engine/collections/sequence-kinds.ts';
import type { Interpreter, Invocation } from '../engine/interpreter.ts';
import type { Instruction, IrFunction, Operand } from '../ir/instructions.ts';
import { successorsOf } from '../ir/liveness.ts';
import { calleeNameOf, instructionsOf } from '../ir/uses.ts';
import { constantKeyOf, References } from '../project/references.ts';
import { optionOf } from './intrinsics.ts';

const OPTION = 'captureRejections';

/** Whether an event is a stream's `data`, or readline's `line` for a stream such as a file's. */
function isEventOfElements(interpreter: Interpreter, { state, receiver, args }: Invocation): boolean {
  const event = constantTextOf(args[0]);
  if (event === 'data') return isStream(interpreter, receiver);
  if (event !== 'line' || !libraryNameOf(receiver)?.startsWith('readline')) return false;
  return isStream(interpreter, optionOf(interpreter, state, receiver, interpreter.values.constant('input')));
}

/** The methods that remove a listener. After `stream.destroy()`, Node.js still emits what it has buffered. */
const STOPS_EVENTS = /^(?:off|removeListener|removeAllListeners)$/;

/** The instructions that a function runs before its first branch. */
const unconditionalCodeOf = ({ blocks }: IrFunction): Instruction[] =>
  [
    ...reachableFrom(blocks.slice(0, 1), (block) =>
      block.terminator.op === 'jump' ? successorsOf(block) : [],
    ),
  ].flatMap(({ instructions }) => instructions);

/** Whether a listener takes one element only: `stream.off('data', first); await publish(header);`. */
function stopsBeforeAwait(listener: IrFunction): boolean {
  const stops = (code: Instruction): boolean => code.op === 'call' && STOPS_EVENTS.test(calleeNameOf(code));
  const first = unconditionalCodeOf(listener).find((code) => code.op === 'await' || stops(code));
  return first !== undefined && stops(first);
}

/** Whether a call such as `stream.on('data', listener)` adds a listener whose calls can overlap. */
export function addsDataListener(interpreter: Interpreter, call: Invocation): boolean {
  if (!isEventOfElements(interpreter, call)) return false;
  const listeners = call.args.flatMap(functionsIn);
  if (listeners.some(stopsBeforeAwait)) return false;
  // `stream.pause(); await publish(record); stream.resume();` holds the next element back.
  return !mayReach(
    interpreter,
    listeners,
    ({ code }) => code.op === 'call' && calleeNameOf(code) === 'pause',
  );
}

const turnsOptionOn = (key: Operand | undefined, value: Operand): boolean =>
  constantKeyOf(key) === OPTION && constantKeyOf(value) === 'true';

/** Whether the receiver of a call such as `on()` passes its listeners' rejections to its `error` event. */
function capturesRejections(interpreter: Interpreter, call: Invocation): boolean {
  const { state, receiver } = call;
  const { values, project } = interpreter;
  const option = optionOf(interpreter, state, receiver, values.constant(OPTION));
  if (option.kind === 'constant' && typeof option.value === 'boolean') return option.value;
  // `EventEmitter.captureRejections = true`
  const stores = instructionsOf(project.linted.functions, 'store');
  if (stores.some(({ key, from }) => turnsOptionOn(key, from))) return true;

  // `super({ captureRejections: true })`
  const constructors = [...objectsInChainOf(state, receiver)].flatMap(
    ({ fields }): Value | [] => fields.get('constructor') ?? [],
  );
  return instructionsOf(constructors.flatMap(functionsIn), 'object').some(({ properties }) =>
    properties.some(({ key, value }) => turnsOptionOn(key, value)),
  );
}

/** Whether a function exits before its first branch, unlike `if (isFatal(error)) process.exit(1)`. */
const alwaysExits = (fn: IrFunction): boolean =>
  unconditionalCodeOf(fn).some((code) => code.op === 'call' && code.path.join('.') === 'process.exit');

/** Whether the receiver of a call passes rejections to an `error` listener that always ends the process. */
export function handlesRejections(interpreter: Interpreter, call: Invocation): boolean {
  const { frame, code } = call;
  if (!frame || !capturesRejections(interpreter, call)) return false;
  const references = new References(interpreter.project, true);
  const node = irNodesIn(interpreter, frame.closure.fn).find((other) => other.code === code);
  const created = references.definitionOf(node?.sources.get(code?.receiver));
  if (!created) return false;
  const own = listenersFor(interpreter, 'error').filter(
    ({ emitter }) => references.definitionOf(emitter) === created,
  );
  const functions = own.flatMap(({ listener }) => {
    const { code: definition } = references.definitionOf(listener) ?? {};
    return definition?.op === 'closure' ? definition.fn : [];
  });
  return functions.some(alwaysExits);
}

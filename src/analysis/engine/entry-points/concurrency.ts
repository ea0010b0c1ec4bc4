/*
 * Reads whether a job queue calls its handler for several jobs at once. A concurrency that is not known, such
 * as one from the environment, counts as one job at a time.
 */
import { libraryNameOf, type Value } from '../../domain/values.ts';
import type { Call, Decorator, IrFunction } from '../../ir/instructions.ts';
import { isOlderThan } from '../../project/installed/releases.ts';
import { PREFETCH, type JobQueue } from '../../project/job-queues.ts';
import { find, nodesOf, type Node } from '../../project/references.ts';
import { noteLongImport } from '../imports.ts';
import type { Interpreter, Invocation } from '../interpreter.ts';
import { asWritten } from '../objects/overrides.ts';
import { supervisorOf } from './workers.ts';

const isAboveOne = (limit: unknown): boolean => typeof limit === 'number' && limit > 1;

function constantOf(value: Value): unknown {
  const written = asWritten(value);
  return written.kind === 'constant' ? written.value : undefined;
}

/** The option with which a queue runs several jobs at once, if `read` gives it a value above one. */
function optionAboveOne(
  queue: JobQueue,
  file: string,
  read: (option: string) => unknown[],
): string | undefined {
  const isInstalled = (before: string | undefined): boolean =>
    before === undefined || queue.packages.some((name) => isOlderThan(file, name, before));
  return queue.concurrency?.find(
    ({ options, before }) => options.every((option) => read(option).some(isAboveOne)) && isInstalled(before),
  )?.options[0];
}

/** An argument such as the count in `channel.prefetch(PREFETCH)`. Undefined if it is not known. */
function argumentOf(call: Call, { module, sources }: Node, index: number): unknown {
  const argument = call.args[index]?.value;
  const source = sources.get(argument)?.code;
  const writes = source?.op === 'read' ? find(module, 'write', source.variable) : [];
  const [write, laterWrite] = writes.map(({ code }) => code);
  const value = write?.op === 'write' && !laterWrite ? write.from : argument;
  return typeof value === 'object' ? value.constant : undefined;
}

/** All calls of `prefetch()` in the package. Any of them may be for the consumer's channel. */
function prefetchCalls({ project }: Interpreter): (readonly [Call, Node])[] {
  const modules = project.errorHandlerFiles().flatMap((file) => project.load(file) ?? []);
  return modules
    .flatMap((module) => module.functions.flatMap((fn) => nodesOf(fn, module)))
    .flatMap((node) => {
      const { code } = node;
      return code.op === 'call' && PREFETCH.test(code.path.at(-1) ?? '') ? [[code, node] as const] : [];
    });
}

const NO_EVENT = /^$/;

/** A channel delivers without a limit, unless it has a prefetch count. */
function deliversSeveral(interpreter: Interpreter, call: Invocation): boolean {
  // The count limits unacknowledged messages, and with `noAck` there are none.
  const noAck = call.args[2] && call.state.get(call.args[2])?.fields.get('noAck');
  if (noAck && constantOf(noAck) === true) return true;

  const counts = prefetchCalls(interpreter).map(([code, node]) => argumentOf(code, node, 0));
  if (counts.length > 0) return counts.every((count) => count === 0 || isAboveOne(count)); // 0 is no limit

  // A package may set the count of a channel that it has made, or that it gets: `await configure(channel)`.
  const channel = libraryNameOf(call.receiver) ?? '';
  return /\.create\w*Channel\(\)$/.test(channel) && !supervisorOf(interpreter, channel, call, NO_EVENT);
}

/**
 * The setting that lets jobs overlap in a call such as `new Worker('orders', handler, { concurrency: 10 })`.
 */
export function concurrencyOfCall(
  interpreter: Interpreter,
  queue: JobQueue,
  call: Invocation,
): string | undefined {
  if (queue.hasPrefetch) return deliversSeveral(interpreter, call) ? 'prefetch' : undefined;
  const { state, args, site } = call;
  return optionAboveOne(queue, site.at.file, (option) =>
    args.map((arg) => {
      // Bull takes a number in place of the option: `queue.process(10, handler)`.
      const given = interpreter.force(state, state.get(arg)?.fields.get(option) ?? arg);
      noteLongImport(interpreter, given);
      return constantOf(given);
    }),
  );
}

/**
 * Whether a handler's jobs come in addition to those of the queue's other handlers. They do not after
 * `channel.prefetch(1, true)`, which limits the whole channel, or with Bull's `process(name, 0, handler)`.
 */
export function runsBesideOthers(interpreter: Interpreter, queue: JobQueue, { args }: Invocation): boolean {
  if (!queue.hasPrefetch) return args.every((arg) => constantOf(arg) !== 0);
  const calls = prefetchCalls(interpreter);
  return (
    calls.length > 0 &&
    calls.every(([code, node]) => code.args.length === 1 || argumentOf(code, node, 1) === false)
  );
}

/** A `concurrency` that is no literal may be 0. */
const addsSlot = ({ options }: Decorator): boolean =>
  !options.has('concurrency') || Number(options.get('concurrency')) > 0;

/**
 * The setting that lets jobs overlap in a decorator such as `@Processor('orders', { concurrency: 10 })`. Each
 * `@Process()` among the `methods` of its class adds a slot.
 */
export function concurrencyOfDecorator(
  queue: JobQueue,
  { name, options }: Decorator,
  methods: readonly IrFunction[],
  file: string,
): string | undefined {
  const handlers = queue.sharesSlots ? methods.flatMap(({ decorators }) => decorators) : [];
  const slots = handlers.filter((other) => other.name === name && addsSlot(other));
  return optionAboveOne(queue, file, (option) => [options.get(option), slots.length]);
}

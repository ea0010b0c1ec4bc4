/* Tells streams and iterators from arrays. All three have methods such as `map` and `forEach`. */
import { libraryNameOf, ownersOf, shapeOf, type Value } from '../../domain/values.ts';
import { calleeNameOf } from '../../ir/uses.ts';
import { looksLikeStream } from '../../name-guesses/streams.ts';
import type { Node } from '../../project/references.ts';
import { irNodesIn } from '../calls/reached-code.ts';
import { isRelevant } from '../calls/relevant-calls.ts';
import type { Interpreter, Invocation, Model } from '../interpreter.ts';
import { onlyValueOf } from './batches.ts';
import { lazySequenceOf, type SequenceKind } from './lazy-sequences.ts';
import { FINAL_HELPER, LAZY_HELPER, useOf } from './sequence-uses.ts';

/** Library names such as `stream:Readable.from()` and `fs:createReadStream().pipe()`. */
const NODE_STREAM = /^(?:stream:[\w.]+|fs:(?:create)?ReadStream)\(\)(?:\.(?:pipe|compose|setEncoding)\(\))*$/;

/** Whether a value is known to be a stream of Node.js, or a client's stream of records. */
export function isStream({ host }: Interpreter, value: Value): boolean {
  const shape = shapeOf(value);
  if (shape?.is === 'client') return host.itemShape(shape) !== undefined;
  return NODE_STREAM.test(libraryNameOf(value) ?? '');
}

/** Whether an unknown value has an array's type or origin, as `text.split()` and `await find()` have. */
const isKnownArray = ({ values }: Interpreter, value: Value): boolean =>
  value.kind !== 'term' ||
  value.shape?.is === 'list' ||
  ['built-in', 'method', 'part', 'await', 'resolved'].includes(value.op) ||
  values.isFieldRead(value, 'length') ||
  ownersOf(value).some((owner) => shapeOf(owner)?.is === 'client');

/** Whether a chain of helpers ends in an awaited call of a method. */
function endsInAwaited(method: string, node: Node): boolean {
  const { code, users } = node;
  if (code.op !== 'call') return false;
  if (calleeNameOf(code) === method) return code.isAwaited;
  const isNextInChain = (user: Node): boolean =>
    user.code.op === 'call' && user.sources.get(user.code.receiver) === node;
  return (
    LAZY_HELPER.test(calleeNameOf(code)) &&
    users.filter(isNextInChain).some((next) => endsInAwaited(method, next))
  );
}

/** Whether code gives an iterator, as `orders.values()`, `Iterator.from(orders)` and a generator do. */
function givesIterator(node: Node | undefined, seen = new Set<Node>()): boolean {
  if (!node || seen.has(node)) return false;
  seen.add(node);
  const { code, sources, module } = node;
  if (code.op === 'read') return givesIterator(onlyValueOf(code.variable, node), seen);
  if (code.op !== 'call') return false;
  const name = calleeNameOf(code);
  if (LAZY_HELPER.test(name)) return givesIterator(sources.get(code.receiver), seen);
  if (/^(?:values|keys|entries)$/.test(name)) return code.args.length === 0; // not `Object.values(orders)`
  return code.path[0] === 'Iterator' || module.functions.some((fn) => fn.isGenerator && fn.name === name);
}

/** Whether the receiver of a call has a stream's name, or the call has a stream's options. */
function suggestsStream({ state, args: [, options], code }: Invocation): boolean {
  const name = code?.path.slice(0, -1).findLast((part) => part !== 'pipe' && !LAZY_HELPER.test(part));
  const hasConcurrency = options !== undefined && state.get(options)?.fields.has('concurrency') === true;
  return hasConcurrency || looksLikeStream(name ?? '');
}

const nodeOf = (interpreter: Interpreter, { frame, code }: Invocation): Node | undefined =>
  frame && irNodesIn(interpreter, frame.closure.fn).find((node) => node.code === code);

function sequenceKindOf(interpreter: Interpreter, call: Invocation): SequenceKind | undefined {
  const { state, receiver, args, code } = call;
  const lazy = lazySequenceOf(state, receiver);
  if (lazy) return lazy.kind;
  if (isStream(interpreter, receiver)) return 'stream';

  const node = nodeOf(interpreter, call);
  if (!node || state.get(receiver)?.kind === 'record') return undefined;
  const mayBeStream = !isKnownArray(interpreter, receiver);
  // When a callback runs matters only if it may perform an operation, or if a later one in the chain may.
  const mayOperate = args.some((arg) => isRelevant(interpreter, arg));
  if (mayOperate && givesIterator(node.sources.get(code?.receiver))) return 'iterator';
  // `await rows.forEach(publish)` alone shows no stream: it is a common mistake with an array.
  const isReadAsStream =
    (suggestsStream(call) && endsInAwaited('forEach', node)) ||
    (mayOperate && endsInAwaited('toArray', node));
  return mayBeStream && isReadAsStream ? 'stream' : undefined;
}

/** The model of a method, if it is a helper of a stream or an iterator. */
export function helperOf(interpreter: Interpreter, call: Invocation, name: string): Model | undefined {
  const kind =
    LAZY_HELPER.test(name) || FINAL_HELPER.test(name) ? sequenceKindOf(interpreter, call) : undefined;
  if (!kind) return undefined;
  const { models } = interpreter;
  const ofArray = models.find(`unknown.${name}`);

  // A callback with an operation must be checked, even if no code is seen to ask for its results.
  const defersOperation = LAZY_HELPER.test(name) && call.args.some((arg) => isRelevant(interpreter, arg));
  const node = defersOperation ? nodeOf(interpreter, call) : undefined;
  const use = node ? useOf(node) : 'read';
  if (use === 'read') return models.find(`${kind}.${name}`) ?? ofArray;
  // Whatever reads a stream, its callbacks run as they do in `forEach`. No commit waits for a `pipe()`.
  const runsInTurn = use === 'passed' || (use === 'started' && !call.state.hasTransactionOrError);
  return runsInTurn && kind === 'stream' ? models.find('stream.forEach') : ofArray;
}

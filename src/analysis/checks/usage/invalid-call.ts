/*
 * Rule: valid-transaction-call
 *
 * Reports a call of a method that the client does not have, or with arguments or a calling style that it does
 * not support.
 *
 * Reported:
 *   await tx.commitTransaction();
 * Accepted:
 *   await tx.commit();
 */
import { oncePer } from '../../../support/memoize.ts';
import {
  methodsOf,
  profileOf,
  typeOf,
  type ApiType,
  type ArgumentShape,
  type ClientId,
} from '../../../clients/index.ts';
import type { State } from '../../domain/state.ts';
import {
  fieldNameOf,
  isCallable,
  isNullish,
  constantTextOf,
  ownersOf,
  shapeOf,
  type Term,
  type Value,
} from '../../domain/values.ts';
import type { Location } from '../../ir/instructions.ts';
import { kindOf } from '../../kafka/api.ts';
import { callbackOf } from '../../kafka/calls/completion.ts';
import type { ClientCall } from '../../kafka/events.ts';
import { isModelCode } from '../../project/project.ts';
import type { Operation } from '../../../taxonomy/index.ts';
import { about, type Check, type CheckReport } from '../check.ts';
import type { DetailOf } from '../finding-kind.ts';
import { useOfClientMember } from '../queries/client-members.ts';

/**
 * Whether an argument certainly does not have the shape that a method expects. An unknown value is assumed to
 * be correct.
 */
function isMismatch(state: State, value: Value, shape: ArgumentShape): boolean {
  if (value.kind === 'term') return isTermMismatch(value, shape);
  if (shape.is === 'any' || isNullish(value)) return false;

  const object = value.kind === 'object' ? state.get(value) : undefined;
  // A primitive or a function fits no shape.
  if (!object) return value.kind !== 'object' && value.kind !== 'promise';
  if (object.kind === 'list') {
    if (shape.is !== 'list') return true;
    return object.items.some((item) => shape.item && isMismatch(state, item, shape.item));
  }

  const hasOnlyKnownFields = !object.isOpen && !object.prototype;
  if (shape.is === 'consumer') return hasOnlyKnownFields; // a plain object literal is no consumer
  if (shape.is !== 'object') return shape.is === 'list';

  const isSet = (field: Value | undefined): boolean => field !== undefined && !isNullish(field);
  if (shape.refused?.some((name) => isSet(object.fields.get(name)))) return true;
  return Object.entries(shape.fields).some(([name, wanted]) => {
    const field = object.fields.get(name);
    // Other code may add a missing field to a shared object.
    return field ? isMismatch(state, field, wanted) : hasOnlyKnownFields && !state.shared.has(value);
  });
}

/** A symbolic value is wrong only if it is a field that does not exist, or the wrong object of a client. */
function isTermMismatch(value: Term, shape: ArgumentShape): boolean {
  const kind = kindOf(value);
  if (value.op === 'absent') return true;
  if (kind === undefined || kind === 'other' || shape.is === 'any') return false;
  return shape.is !== 'consumer' || kind !== 'consumer';
}

/**
 * A shape as a program would write it:
 * `{ consumer, topics: [{ topic, partitions: [{ partition, offset }] }] }`.
 */
function spell(shape: ArgumentShape | undefined): string {
  if (shape?.is === 'list') return `[${spell(shape.item)}]`;
  if (shape?.is !== 'object') return '';
  return `{ ${Object.entries(shape.fields)
    .map(([name, field]) => (spell(field) === '' ? name : `${name}: ${spell(field)}`))
    .join(', ')} }`;
}

function describe(shape: ArgumentShape): string {
  if (shape.is === 'consumer') return 'the consumer';
  if (shape.is === 'options') return 'its options first, and a callback after them';
  return `\`${spell(shape)}\``;
}

/** The place of the first argument that a method does not accept, and the advice for it. */
function wrongArgument({
  method: { takes = [], record },
  invocation: { state, args, rest, code, site },
}: ClientCall): Pick<CheckReport, 'site' | 'quoted'> | undefined {
  const index = takes.findIndex((shape, position) => {
    const arg = args[position];
    // A missing argument is wrong only if the call has none at all, and options may always be left out.
    return arg ? isMismatch(state, arg, shape) : args.length === 0 && shape.is !== 'options';
  });
  // A method that takes the record adds one itself, so `{ ...message, offset: offset + 1n }` is wrong.
  const offset = record === 'taken' && args[0] ? state.get(args[0])?.fields.get('offset') : undefined;
  const addsToOffset = offset?.kind === 'term' && offset.op === '+';
  const hasMismatch = index >= 0;
  // With a spread argument, the positions are unknown.
  if (rest || (!hasMismatch && !addsToOffset)) return undefined;

  const wrong = hasMismatch ? args[index] : undefined;
  const fields = wrong && state.get(wrong)?.fields.values();
  // A read of a property that does not exist, as the argument or one of its fields. The message names it.
  const absent = [wrong, ...(fields ?? [])].find((part) => part?.kind === 'term' && part.op === 'absent');

  const advice =
    record === 'taken'
      ? 'It takes the consumed record as it is, and adds one to the offset itself.'
      : `It takes ${takes.map(describe).join(', then ')}.`;
  return {
    site: site.beside(code?.args[hasMismatch ? index : 0]?.at),
    quoted: { advice, ...(absent?.kind === 'term' && { absent: constantTextOf(absent.args[0]) ?? '' }) },
  };
}

/** The sentence that tells the user what to call in this client instead of another client's method. */
function adviceFor(client: ClientId, type: string, operation: Operation): string {
  const all = methodsOf(client, operation);
  const onSameObject = all.filter(({ on }) => on === typeOf(client, type).kind);
  const methods = onSameObject.length > 0 ? onSameObject : all;
  if (!methods[0]) return operation === 'init' ? 'It initialises the producer by itself.' : '';

  const names = [...new Set(methods.map(({ name }) => `\`${name}()\``))];
  // A client may need two calls to send offsets. The methods of any other operation are alternatives.
  const needed = operation === 'sendOffsets' ? names : names.slice(0, 1);
  const owner = onSameObject.length > 0 ? '' : ` of the ${methods[0].on}`;
  return `Use ${needed.join(' and ')}${owner}.`;
}

const UNKNOWN_METHOD_ADVICE =
  'The transaction has already begun. Call `send()` to add records to it, and `commit()` or `abort()` to end it.';

const readsField = (value: Value, name: string): boolean =>
  value.kind === 'term' && (fieldNameOf(value) === name || value.args.some((arg) => readsField(arg, name)));

/** What is wrong with the style of a call: its callback, or a transaction object that it discards. */
function detailOf(event: ClientCall, usesGetter: () => boolean): DetailOf<'invalid-call'> | undefined {
  const { method, client, invocation } = event;
  const { operation, style } = method;
  const { args, rest, code } = invocation;
  if (style === 'promise' && args.some(isCallable)) {
    return operation === 'begin' ? 'useless-callback' : 'ignored-callback';
  }
  // A missing callback is not reported for a send or a close.
  const needsCallback = style === 'callback' && operation !== 'send' && operation !== 'close';
  if (needsCallback && !rest && !callbackOf(event)) return 'no-promise';

  const givesHandle =
    operation === 'begin' && profileOf(client).behaviour.operationsOn === 'handle' && !callbackOf(event);
  if (!givesHandle || !code?.isDiscarded || !code.isAwaited) return undefined;
  // The program may get the transaction from a property of the producer instead.
  return usesGetter() ? undefined : 'discarded-handle';
}

const transactionGettersOf = oncePer(({ members }: ApiType): string[] =>
  Object.entries(members).flatMap(([name, member]) =>
    member.is === 'value' && member.type === 'transaction' ? [name] : [],
  ),
);

/**
 * Reports a `consumerGroupId` that is given, but is null or undefined on every path. If that is so only on
 * some paths, those may be infeasible.
 */
export const undefinedGroup: Check = ({ report }) => {
  const withGroup = new Set<Location>();
  return {
    operation(event) {
      const { method, state, site, invocation } = event;
      const [shape] = method.takes ?? [];
      if (shape?.is !== 'object' || !('consumerGroupId' in shape.fields)) return;
      const [options] = invocation.args;
      const offsets = options && state.heap.get(options);
      if (!offsets) return;
      const group = offsets.fields.get('consumerGroupId');
      const place = site.beside(offsets.written?.get('consumerGroupId'));
      const unless = (): boolean => withGroup.has(site.at);
      if (!group || !isNullish(group) || offsets.isOpen) withGroup.add(site.at);
      else report({ ...about(event), kind: 'invalid-call', detail: 'no-group', site: place, unless });
    },
  };
};

export const invalidCall: Check = ({ interpreter, report }) => ({
  called(event) {
    const { method, client, type, invocation } = event;
    const { operation } = method;
    const { site } = invocation;
    if (operation === undefined || operation === 'create') return;
    const usesGetter = (): boolean =>
      useOfClientMember(interpreter, transactionGettersOf(typeOf(client, type))) !== undefined;
    const detail = detailOf(event, usesGetter);
    const wrong = detail === undefined ? wrongArgument(event) : undefined;
    // A library model, such as that of `promisify`, supplies the callback, so it gets no `no-promise`.
    if (detail !== undefined && !(detail === 'no-promise' && isModelCode(site.at))) {
      report({ kind: 'invalid-call', detail, site, client, operation, call: site });
    } else if (wrong) {
      report({ kind: 'invalid-call', detail: 'arguments', client, operation, call: site, ...wrong });
    }
  },
  calledUnknown(callee, { site }) {
    const name = fieldNameOf(callee);
    const shape = shapeOf(ownersOf(callee)[1]);
    if (name === undefined || shape?.is !== 'client') return;
    const { client, type } = shape;
    if (!typeOf(client, type).unimplemented?.includes(name)) return;
    const call = about({ client, operation: 'sendOffsets', site });
    report({ ...call, kind: 'invalid-call', detail: 'unimplemented', quoted: { method: name } });
  },
  calledForeign({ client, type, name, invocation: { state, site, code } }, operation) {
    // `tx.flush?.()`, `if (tx.flush) tx.flush()`, or a method that the program adds itself.
    const isGuarded =
      code?.isOptional === true ||
      state.facts.some(({ term }) => readsField(term, name)) ||
      interpreter.project.propertyWriters(name).length > 0;
    if (isGuarded) return;
    const advice = operation ? adviceFor(client, type, operation) : UNKNOWN_METHOD_ADVICE;
    report({
      ...about({ client, operation: operation ?? 'send', site }),
      kind: 'invalid-call',
      detail: operation ? 'foreign-method' : 'unknown-method',
      quoted: { method: name, advice },
    });
  },
});

/*
 * A kafkajs consumer with `retry: { retries: 0 }` does not call its handler again after an error. It crashes,
 * emits CRASH, and may then restart from the committed offsets (src/consumer/index.js, `onCrash`).
 */
import { oncePer } from '../../support/memoize.js';
import type { Site } from '../domain/sites.js';
import { fieldNameOf, textOf, untyped, type Value } from '../domain/values.js';
import { functionsIn, isExit, mayReach } from '../engine/calls/reached-code.js';
import type { Entry, Machine } from '../engine/machine.js';
import type { Node } from '../project/references.js';
import type { ClientCall, Creation } from './events.js';
import { firstSetting, settingIn } from './settings-reader.js';

interface Consumer {
  readonly site: Site;
  readonly hasRetries: boolean;
  /** Its `restartOnFailure` may refuse to restart. */
  readonly mayStayDown: boolean;
  /** Where a CRASH listener is added that may end the process. */
  exit?: Site;
}

/** The consumers by their values, and by their handlers. */
const consumersOf = oncePer<Machine, [], Map<Value, Consumer>>(() => new Map());

export function noteRetries(m: Machine, { state, settings, created, site }: Creation): void {
  const own = (...keys: string[]) => settingIn(m, state, settings[0] ?? m.values.undefined, keys);
  // Without a `retry` of its own, a consumer has five retries, whatever the `Kafka` object has.
  const retries =
    own('retry') === 'absent' ? undefined : firstSetting(m, state, settings, ['retry', 'retries']);
  consumersOf(m).set(created, {
    site,
    hasRetries: typeof retries !== 'object' || m.force(state, retries.value) !== m.values.constant(0),
    mayStayDown: own('retry', 'restartOnFailure') !== 'absent',
  });
}

export function noteHandler(m: Machine, { receiver }: ClientCall, handler: Value): void {
  const consumer = consumersOf(m).get(untyped(receiver));
  if (consumer) consumersOf(m).set(handler, consumer);
}

/** As in `if (!payload.restart) process.exit(1)`. */
const testsRestart = ({ code, fn }: Node): boolean => code.op === 'branch' && fn.names.has('restart');

export function noteListener(m: Machine, { client, receiver, invocation }: ClientCall): void {
  const consumer = consumersOf(m).get(untyped(receiver));
  const [event, listener] = invocation.args;
  if (client !== 'kafkajs' || consumer?.hasRetries !== false || !event || !listener) return;
  if (fieldNameOf(event) !== 'CRASH' && textOf(event) !== 'consumer.crash') return;
  const functions = functionsIn(m.force(invocation.state, listener));
  if (!consumer.mayStayDown && mayReach(m, functions, testsRestart)) return;
  // An exit code alone does not keep the consumer from restarting.
  const ends = (node: Node): boolean => isExit(node) && (consumer.mayStayDown || node.code.op !== 'store');
  if (mayReach(m, functions, ends)) consumer.exit = invocation.site;
}

/** Where a handler's consumer is created, if it has no retries. If it is not known, any one may be it. */
export function consumerWithoutRetries(m: Machine, { callee }: Entry): Site | undefined {
  const own = consumersOf(m).get(callee);
  return (own ? [own] : [...consumersOf(m).values()]).find(({ hasRetries }) => !hasRetries)?.site;
}

/** The CRASH listener that may end the process as soon as this handler throws. */
export const exitOnCrashOf = (m: Machine, { callee }: Entry): Site | undefined =>
  consumersOf(m).get(callee)?.exit;

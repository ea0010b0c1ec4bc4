/*
 * Rule: require-rewind-after-abort
 *
 * A Platformatic consumer stops after a failed transaction, but its next stream does not start at the
 * committed offsets. The client reads `mode` only in `consume()`, and the default is 'latest'
 * (dist/clients/consumer/messages-stream.js).
 *
 * Reported, with Platformatic:
 *   const stream = await consumer.consume({ topics, autocommit: false });
 *   for await (const message of stream) await transact(message).catch(() => process.exit(1));
 * Accepted:
 *   const stream = await consumer.consume({ topics, autocommit: false, mode: 'committed' });
 *   for await (const message of stream) await transact(message).catch(() => process.exit(1));
 */
import { profileOf } from '../../../clients/index.ts';
import type { Site } from '../../domain/sites.ts';
import { fieldNameOf, constantTextOf, type Value } from '../../domain/values.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { settingIn, type Setting } from '../../kafka/settings-reader.ts';
import { about, type Check } from '../check.ts';
import type { DetailOf } from '../finding-kind.ts';

type WrongMode = DetailOf<'start-position'>;

/** `'latest'` for `MessagesStreamModes.LATEST`. */
const constantNameOf = (mode: Value): string | undefined =>
  /^[A-Z]+$/.exec(fieldNameOf(mode) ?? '')?.[0].toLowerCase();

/** The mode, if it ignores the committed offsets. With 'manual', the program may have read them itself. */
function wrongModeOf(mode: Setting): WrongMode | undefined {
  if (mode === 'unknown') return undefined;
  const name = mode === 'absent' ? 'latest' : (constantTextOf(mode.value) ?? constantNameOf(mode.value));
  return name === 'latest' || name === 'earliest' ? name : undefined;
}

export const startPosition: Check = ({ interpreter, report }) => {
  /** For each consumer, its stream with a wrong mode. Undefined once any of its streams may be right. */
  const streams = new Map<Value, { readonly site: Site; readonly mode: WrongMode } | undefined>();
  /** The call that adds each consumer to a transaction. */
  const added = new Map<Value | undefined, OperationEvent>();
  /** The begins of the transactions whose failure ends the process. */
  const stopping = new Set<Site | undefined>();
  return {
    called({ client, name, receiver, invocation: { state, site, args } }) {
      if (name !== profileOf(client).consumer?.streamMethod || !args[0]) return;
      const mode = wrongModeOf(settingIn(interpreter, state, args[0], ['mode']));
      // Keep the first wrong mode, but let a stream that may be right clear it for good.
      if (!streams.has(receiver) || !mode) streams.set(receiver, mode && { site, mode });
    },
    operation(event) {
      if (event.name === 'addConsumer') added.set(event.invocation.args[0], event);
    },
    exit({ kind, entry, state }) {
      // The process exits, or its top level ends. An exported function's error is left to its callers, and a
      // `side` exit is only the end of a listener that ran in the middle of a path.
      const endsProcess = kind === 'exit' || (entry.kind === 'module' && kind !== 'side');
      if (streams.size === 0 || !endsProcess) return;
      for (const { origins, loop } of state.errors) {
        // If a loop has gone on after the error, that error is not what ends the process.
        if (!loop) for (const { begin } of origins) stopping.add(begin);
      }
    },
    finish() {
      for (const [consumer, stream] of streams) {
        const event = added.get(consumer);
        if (stream && event && stopping.has(event.session.begin)) {
          report({ ...about(event), kind: 'start-position', detail: stream.mode, site: stream.site });
        }
      }
    },
  };
};

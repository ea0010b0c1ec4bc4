/*
 * For `require-rewind-after-abort`: a consumer exits after a failed transaction, but its stream does not start at the committed
 * offsets, so the restart is no rewind. Platformatic's `consume({ topics })` starts at the end of the topic.
 */
import type { Site } from '../domain/sites.js';
import type { Value } from '../domain/values.js';
import { ignoresCommittedOffsets } from '../kafka/consumers.js';
import type { OperationEvent } from '../kafka/events.js';
import { about, certainFaults, type Check } from './check.js';

export const restartPosition: Check = ({ m, report }) => {
  /** For each consumer, the call that opens a stream which ignores the committed offsets. */
  const streams = new Map<Value, Site>();
  /** For each begin, the call that adds such a consumer to the transaction. */
  const added = new Map<Site | undefined, { readonly event: OperationEvent; readonly stream: Site }>();
  return {
    called(call) {
      if (ignoresCommittedOffsets(m, call)) streams.set(call.receiver, call.invocation.site);
    },
    operation(event) {
      const [consumer] = event.invocation.args;
      const stream = event.operation === 'sendOffsets' && consumer && streams.get(consumer);
      if (stream) added.set(event.session.begin, { event, stream });
    },
    exit({ state, kind, entry }) {
      if (added.size === 0 || (kind !== 'exit' && (kind !== 'throw' || entry.kind !== 'module'))) return;
      for (const { begin } of state.errors.flatMap((error) => certainFaults(error))) {
        const found = added.get(begin);
        if (found)
          report({ ...about(found.event), kind: 'missing-rewind', detail: 'restart', site: found.stream });
        added.delete(begin);
      }
    },
  };
};

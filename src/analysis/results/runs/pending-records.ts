/*
 * Tells whether a record may still be unacknowledged when a transaction is aborted. None is if each send has
 * one record, and is awaited before the next call:
 *
 *   await producer.send({ topic, messages: [message] });
 */
import type { OperationCall } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import type { OperationEvent } from '../../kafka/events.ts';

/** Whether a send has one record. A send with a callback, as node-rdkafka's `HighLevelProducer` has, does. */
function hasOneRecord({ interpreter, state, invocation, call }: OperationEvent): boolean {
  if (call.table.style === 'callback') return true;
  const [record] = invocation.args;
  const messages = record && state.get(record)?.fields.get('messages');
  const list = messages && state.get(interpreter.force(state, messages));
  return list?.kind === 'list' && list.isExact && list.items.length === 1;
}

/** Its answers are final once all entry points have run. */
export class PendingRecords {
  /** The begins of the transactions that go on while a send is pending, as they do after `produce()`. */
  readonly #withPendingSend = new Set<Site | undefined>();
  /** The sends that can fail for one record while another is still pending. */
  readonly #withSeveralRecords = new Set<Site>();

  noteOperation(event: OperationEvent): void {
    const { operation, state, site, call } = event;
    const isQueued = operation === 'send' && call.table.style === 'sync';
    if (isQueued || state.pending.some((pending) => pending.call.table.operation === 'send')) {
      this.#withPendingSend.add(call.begin);
    }
    if (operation === 'send' && !hasOneRecord(event)) this.#withSeveralRecords.add(site);
  }

  mayExistAfter({ site, begin }: OperationCall): boolean {
    return this.#withPendingSend.has(begin) || this.#withSeveralRecords.has(site);
  }
}

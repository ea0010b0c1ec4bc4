/* What `check` says once for all reports that tell a consumer to exit. The consumer recipes have the code. */
import type { ClientId } from '../../clients/index.ts';

export const HOW_TO_RESTART = 'A consumer that exits after an error needs two more things:';

/** What ends the transaction that the previous process has left open. */
const FIRST_STEPS: Readonly<Record<ClientId, string>> = {
  // Before 2.1.0, kafkajs sends EndTxn for an empty transaction, and the broker answers INVALID_TXN_STATE.
  kafkajs: 'with kafkajs, begin a transaction and abort it, which needs version 2.1.0 or later',
  'kafkajs-like': 'begin a transaction and abort it',
  confluent: "with Confluent's client, connect the producer first",
  rdkafka: 'wait for `initTransactions()`',
  'kip-1050': 'wait for `initTransactions()`',
  platformatic: 'with Platformatic, begin a transaction and `cancel()` it',
};

export function restartRules(clients: readonly ClientId[]): string[] {
  const steps = [...new Set(clients.map((client) => FIRST_STEPS[client]))].join('; ');
  return [
    `At start-up, end the previous run's transaction before the consumer reads its offsets: ${steps}.`,
    'Check the size of each output, and set an oversized one aside. It would fail again after every restart.',
  ];
}

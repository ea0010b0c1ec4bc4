/* Where a client's error does not take the category of its row. Everywhere else the taxonomy decides. */
import { categoryOf, type Category, type Operation, type RowId } from '../taxonomy/index.ts';
import { LIBRDKAFKA_CODES } from './codes/librdkafka.ts';
import type { ClientId, ErrorVariant } from './profile.ts';

/** An override applies to the variants that meet all of its conditions. */
export interface CategoryOverride {
  readonly clients: readonly ClientId[];
  /** Without it, any row. */
  readonly rows?: readonly RowId[];
  /** A field of the error, and its value. */
  readonly field?: readonly [name: string, value: string | number | boolean];
  readonly category: Category;
  readonly reason: string;
}

/** The first that applies counts. docs/reference/taxonomy.md is generated from this list. */
export const CATEGORY_OVERRIDES: readonly CategoryOverride[] = [
  // src/retry/index.js: only errors that the client takes for retriable end in this class.
  {
    clients: ['kafkajs', 'kafkajs-like'],
    rows: ['BrokerNotAvailableException', 'KafkaException'],
    field: ['name', 'KafkaJSNumberOfRetriesExceeded'],
    category: 'producer-retriable',
    reason: 'The client has retried its own error about stale metadata, which leaves the producer as it was.',
  },
  // librdkafka/src/rdkafka_txnmgr.c, rd_kafka_txn_set_abortable_error
  {
    clients: ['rdkafka'],
    field: ['isTxnRequiresAbort', true],
    category: 'producer-abortable',
    reason: 'librdkafka accepts only an abort, and recovers the producer with it.',
  },
  // librdkafka/src/rdkafka_txnmgr.c, rd_kafka_txn_set_fatal_error
  {
    clients: ['rdkafka'],
    field: ['isFatal', true],
    category: 'application-recoverable',
    reason: 'librdkafka refuses every further call.',
  },
  // librdkafka/src/rdkafka.c, rd_kafka_set_fatal_error0
  {
    clients: ['rdkafka', 'confluent', 'kafkajs-like'],
    field: ['code', LIBRDKAFKA_CODES.ERR__FATAL],
    category: 'application-recoverable',
    reason: 'This is `ERR__FATAL`: an earlier error has made librdkafka refuse every further call.',
  },
  // librdkafka/src/rdkafka_txnmgr.c, rd_kafka_txn_curr_api_return0
  {
    clients: ['rdkafka'],
    field: ['isRetriable', true],
    category: 'producer-retriable',
    reason: 'librdkafka keeps the call pending, and the same call resumes it.',
  },
  // dist/network/connection.js: an unexpected correlation id destroys the socket.
  {
    clients: ['platformatic'],
    rows: ['CorrelationIdMismatchException'],
    category: 'producer-refresh-retriable',
    reason: 'The program sees the network error that wraps it, and the client reconnects.',
  },
];

function appliesTo({ rows, field }: CategoryOverride, { row, layers }: ErrorVariant): boolean {
  if (rows && !rows.some((id) => id === row)) return false;
  if (!field) return true;
  const [name, value] = field;
  return layers[0].fields[name] === value;
}

export const categoryOverrideOf = (client: ClientId, variant: ErrorVariant): CategoryOverride | undefined =>
  CATEGORY_OVERRIDES.find((override) => override.clients.includes(client) && appliesTo(override, variant));

/** The category of an error that a client raises: that of its row, unless the client has an override. */
export const categoryOfError = (client: ClientId, variant: ErrorVariant, operation: Operation): Category =>
  categoryOverrideOf(client, variant)?.category ??
  categoryOf(variant.row === 'local' ? 'unknown' : variant.row, operation);

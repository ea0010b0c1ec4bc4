/* How the generated retries use each client. */
import type { Dialect } from '../../generated/dialect.ts';
import { dialectOf } from '../../generated/dialects/index.ts';

export type Mistake = 'resend' | 'second abort' | 'dead branch' | 'no default';

export interface Client {
  readonly dialect: Dialect;
  /** The mistakes that can have an autofix with this client. */
  readonly fixable: readonly [Mistake, ...Mistake[]];
  /** Tests of an error called `e`. */
  readonly isTimeout: string;
  readonly isAbortable: string;
}

export const WRAPPER = 'java-style-client';

const kip1050: Dialect = {
  client: 'kip-1050',
  style: 'promise',
  head: `const { KafkaProducer } = require('${WRAPPER}');
const producer = new KafkaProducer({ transactionalId: 'orders' });`,
  setUp: ['await producer.initTransactions();'],
  handle: 'producer',
  begin: ['await producer.beginTransaction();'],
  guarded: { name: 'begun', begin: ['await producer.beginTransaction();', 'begun = true;'] },
  send: (value) => `producer.send({ topic: 'orders', value: ${value} })`,
  sendOffsets: [],
  record: {},
  commit: 'producer.commitTransaction()',
  abort: 'producer.abortTransaction()',
  close: 'producer.close()',
  sendOutside: undefined,
  classes: {},
  tests: [`e.name === 'ProducerFencedException'`],
};

export const CLIENTS = {
  kafkajs: {
    dialect: dialectOf('kafkajs'),
    fixable: ['second abort', 'dead branch'],
    isTimeout: `e.name === 'KafkaJSNumberOfRetriesExceeded'`,
    isAbortable: `e.type === 'TRANSACTION_ABORTABLE'`,
  },
  confluent: {
    dialect: dialectOf('confluent'),
    fixable: ['resend'],
    isTimeout: 'e.code === ErrorCodes.ERR__MSG_TIMED_OUT',
    isAbortable: 'e.code === 120',
  },
  platformatic: {
    dialect: dialectOf('platformatic'),
    fixable: ['dead branch'],
    isTimeout: `e.code === 'PLT_KFK_TIMEOUT'`,
    // Platformatic passes on any code, so only a test for the Java client's name is dead.
    isAbortable: `e.name === 'TransactionAbortableException'`,
  },
  rdkafka: {
    dialect: dialectOf('rdkafka'),
    fixable: ['dead branch'],
    isTimeout: 'e.code === CODES.ERRORS.ERR__MSG_TIMED_OUT',
    // Only the Java client has this name.
    isAbortable: `e.name === 'TransactionAbortableException'`,
  },
  kip1050: {
    dialect: kip1050,
    fixable: ['resend', 'dead branch', 'no default'],
    isTimeout: `e.name === 'TimeoutException'`,
    isAbortable: `e.name === 'TransactionAbortableException'`,
  },
} satisfies Record<string, Client>;

export type ClientName = keyof typeof CLIENTS;

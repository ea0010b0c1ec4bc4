import { createRequire } from 'node:module';
import path from 'node:path';
import type { KafkaJS } from '@confluentinc/kafka-javascript';
import * as platformatic1 from '@platformatic/kafka';
import type * as Rdkafka from 'node-rdkafka';
import type { TestClient } from './client.ts';
import { confluentClient } from './confluent.ts';
import { kafkajsClient } from './kafkajs.ts';
import { platformaticClient } from './platformatic.ts';
import { rdkafkaClient } from './rdkafka.ts';

/** The folder of scripts/testing/install-broker-clients.ts. */
const EXTRA_FOLDER = path.join(
  import.meta.dirname,
  '../../../../.cache',
  process.env['KAFKA_TEST_NEWEST'] ? 'broker-clients-newest' : 'broker-clients',
);

export const requireExtra = (): NodeJS.Require => createRequire(path.join(EXTRA_FOLDER, 'package.json'));

/** The clients that scripts/testing/install-broker-clients.ts provides. */
function extraClients(): TestClient[] {
  const require = requireExtra();
  const confluent = require('@confluentinc/kafka-javascript') as typeof Rdkafka & { KafkaJS: typeof KafkaJS };
  return [
    confluentClient('Confluent, KafkaJS API', confluent.KafkaJS),
    rdkafkaClient('Confluent, RdKafka API', confluent),
    rdkafkaClient('node-rdkafka', require('node-rdkafka') as typeof Rdkafka),
    platformaticClient('Platformatic 2', require('@platformatic/kafka') as typeof platformatic1),
  ];
}

export const IS_EXTRA = process.env['KAFKA_TEST_CLIENTS'] === 'extra';

/** The `node_modules` that holds the clients of this run. */
export const CLIENT_PACKAGES = path.join(
  IS_EXTRA ? EXTRA_FOLDER : path.join(import.meta.dirname, '../../..'),
  'node_modules',
);

/** The clients that `npm ci` provides. */
export const STANDARD_CLIENTS: readonly TestClient[] = [
  kafkajsClient,
  platformaticClient('Platformatic 1', platformatic1),
];

/** The clients of this run. */
export const CLIENTS = IS_EXTRA ? extraClients() : STANDARD_CLIENTS;

/** The clients of this run that have one of these profiles. */
export const clientsOf = (...profiles: readonly TestClient['profile'][]): TestClient[] =>
  CLIENTS.filter(({ profile }) => profiles.includes(profile));

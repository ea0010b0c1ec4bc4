import type { Dialect } from '../dialect.ts';
import { confluent } from './confluent.ts';
import { kafkajs } from './kafkajs.ts';
import { platformatic } from './platformatic.ts';
import { rdkafka } from './rdkafka.ts';

const BY_CLIENT = { kafkajs, confluent, platformatic, rdkafka };

/** Every client's dialect. */
export const DIALECTS: readonly Dialect[] = Object.values(BY_CLIENT);

/** A client's dialect. */
export const dialectOf = (client: keyof typeof BY_CLIENT): Dialect => BY_CLIENT[client];

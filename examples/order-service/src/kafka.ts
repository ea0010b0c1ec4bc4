import { hostname } from 'node:os';
import { Kafka } from 'kafkajs';

const kafka = new Kafka({
  clientId: 'order-service',
  brokers: (process.env['KAFKA_BROKERS'] ?? 'localhost:9092').split(','),
});

/** The id outlives a restart, so that the new run fences the old one. */
export const producer = kafka.producer({
  transactionalId: `order-cancellations-${hostname()}`,
  idempotent: true,
  maxInFlightRequests: 1,
});

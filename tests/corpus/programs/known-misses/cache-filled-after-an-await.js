import express from 'express';
import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['kafka:9092'] });
const settings = { transactionalId: 'tickets-0', idempotent: true, maxInFlightRequests: 1 };
let channel;

async function open() {
  const producer = kafka.producer(settings);
  await producer.connect();
  return { producer, tail: Promise.resolve() };
}

async function issue(producer, value) {
  const tx = await producer.transaction();
  await tx.send({ topic: 'tickets', messages: [{ value }] });
  await tx.commit();
}

express().post('/tickets', async (request, response) => {
  const own = (channel ??= await open());
  own.tail = own.tail.then(() => issue(own.producer, request.body)).catch(() => process.exit(1));
  await own.tail;
  response.end();
});

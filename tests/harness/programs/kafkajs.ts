/* Parts of kafkajs programs that the tests of several modules share. */
import { kafkajs } from '../client-preludes.ts';
import { HERE, KAFKAJS, transaction } from '../twins.ts';

export const RENEWABLE_PRODUCER = `${KAFKAJS}
let producer = make();
await producer.connect();
async function renew() { await producer.disconnect(); producer = make(); await producer.connect(); }
async function write(messages) { ${transaction()} }`;

export const returningInTry = (handler: string) => (call: string) => `${RENEWABLE_PRODUCER}
export async function publish(messages) {
  try {
    return ${call}; ${HERE}
  } catch (error) {
    ${handler}
  }
}`;

export const disconnectingPublisher = (work: string, before = ''): string =>
  kafkajs(`
  export async function publish(work, queue) {
    ${before}
    try {
      const tx = await producer.transaction();
      ${work}
      await tx.commit();
    } finally { await producer.disconnect(); }
  }`);

export const SERVICE_PRELUDE = `${KAFKAJS}
import express from 'express';
import knex from 'knex';
import Queue from 'bull';
import { Worker } from 'bullmq';
import { isError, isString, forward } from 'toolbox';
let producer = make();
await producer.connect();`;

export const fastifyRoute = (setUp: string, before: string, inHandler: string) => `${KAFKAJS}
import fastify from 'fastify';
import { db } from 'database';
const app = fastify();
const producer = kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
${setUp}
app.post('/', async ({ body: messages }, response) => {
  ${before}
  try { ${HERE} ${transaction().replaceAll('\n', ' ')} } catch (error) { ${inHandler} }
});`;

export const begunPublisher = (body: string): string =>
  `export async function publish(record, failures) { const tx = await producer.transaction(); ${body} }`;

/** A kafkajs publisher whose handler can replace the producer. */
export const replaceablePublisher = (handler: string): string =>
  kafkajs(`const create = () => new Kafka({}).producer({ transactionalId: 'a', idempotent: true, maxInFlightRequests: 1 }); let current;
    export async function publish(record) {
      let tx;
      try { current ??= create(); await current.connect(); tx = await current.transaction(); await tx.send(record); await tx.commit(); }
      catch (error) { ${handler} }
    }`);

export const SHARED_PRODUCER = `${KAFKAJS} const producer = make(); await producer.connect();`;

export const exportedFunction = (body: string, imports = ''): string => `${imports}
${KAFKAJS}
const producer = make();
export async function run(messages, input) {
${body}
}`;

export const KAFKAJS_JOB_PRELUDE = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: [] });
const make = () => kafka.producer({ transactionalId: 'job', idempotent: true, maxInFlightRequests: 1 });`;

export const REPLACEABLE_KAFKAJS = `import { Kafka } from 'kafkajs';
const create = () => new Kafka({ brokers: ['b'] }).producer({ transactionalId: 'id', idempotent: true, maxInFlightRequests: 1 });
let producer = create();`;

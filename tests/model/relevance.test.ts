import { describe, expect, it } from 'vitest';
import { moduleShapeOf } from '../../src/clients/index.js';
import { FileIndex } from '../../src/model/file-index.js';
import { Origins } from '../../src/model/origins.js';
import { relevanceIn, type Relevance } from '../../src/model/relevance.js';
import { sourceOf } from '../source-of.js';

const namesOf = ({ functions }: Relevance): string[] =>
  [...functions].flatMap(({ id }) => (id ? [id.name] : []));

/** The names of a file's functions that may work on a transaction, whatever they are given. */
const relevant = (text: string): string[] =>
  namesOf(relevanceIn(new FileIndex(sourceOf(text)), text, () => false));

describe('the functions that may work on a transaction', () => {
  it('name an operation, or what does', () => {
    expect(
      relevant(`
import 'kafkajs';
function write(tx) { return tx.send({}); }
function publish(tx) { return write(tx); }
function total(items) { return items.length; }
`),
    ).toEqual(['write', 'publish']);
  });

  it('name it in a string, too', () => {
    expect(relevant(`import 'kafkajs'; function end(tx) { return tx['abort'](); }`)).toEqual(['end']);
  });

  it('are not those that only make or close a producer', () => {
    expect(
      relevant(`
import 'kafkajs';
function make(kafka) { return kafka.producer({}); }
function stop(producer) { return producer.disconnect(); }
`),
    ).toEqual([]);
  });

  it("do what the file's client does, or what it lacks and another has", () => {
    const start = 'function start(producer) { return producer.connect(); }';
    // kafkajs connects; Confluent's KafkaJS API initialises transactions by that.
    expect(relevant(`import 'kafkajs'; ${start}`)).toEqual([]);
    expect(relevant(`import '@confluentinc/kafka-javascript'; ${start}`)).toEqual(['start']);
    expect(
      relevant(`import 'kafkajs'; function end(producer) { return producer.commitTransaction(); }`),
    ).toEqual(['end']);
  });

  it('do what any client does, where the file names none', () => {
    expect(relevant(`import './kafka'; function start(producer) { return producer.connect(); }`)).toEqual([
      'start',
    ]);
  });

  it("are not those that work on what is given to them and is no client's", () => {
    const file = `
import { Kafka, type Transaction } from 'kafkajs';
const producer = new Kafka({ brokers: [] }).producer({ transactionalId: 't' });
function reply(response: { code(status: number): { send(body: object): void } }) { response.code(200).send({}); }
function answer(response) { response.send({}); }
function write(transaction: Transaction) { return transaction.send({ topic: 't', messages: [] }); }
async function publish() { return write(await producer.transaction()); }
`;
    const { relevance } = new Origins(sourceOf(file), moduleShapeOf);

    expect(namesOf(relevance)).toEqual(['write', 'publish']);
  });
});

/*
 * The signs by which code looks like Kafka's, or like a database's, before anything is resolved. Databases spell their transactions much as
 * Kafka's clients do. These signs only choose what to analyse and what to mention in a note: no report rests on them alone.
 */

/** The methods that database libraries (Knex, Sequelize, TypeORM, MongoDB) have, and that no Kafka client has. */
export const DATABASE_METHODS: readonly string[] = [
  'startTransaction',
  'rollback',
  'rollbackTransaction',
  'query',
];

/** Whether a text or a package name contains the word Kafka. */
export const mentionsKafka = (text: string): boolean => /kafka/i.test(text);

/** Whether a text mentions Kafka, or a method or a setting that only its clients have. */
export const mentionsKafkaApi = (text: string): boolean =>
  mentionsKafka(text) || /sendOffsets|initTransactions|transactional\W?id/i.test(text);

/** Whether a name or a text mentions Kafka or a producer. */
export const mentionsProducer = (text: string): boolean => mentionsKafka(text) || /producer/i.test(text);

/** Whether a name is that of a producer or its client, as `orderProducer` is and `producerRepository` is not. */
export const isProducerName = (name: string): boolean =>
  /(?:producer|kafka(?:client|service)?)\d*$/i.test(name);

/** Whether the code around a `transaction()` uses Kafka's words. A database rolls back where a producer aborts. */
export const hasKafkaWords = (code: string): boolean =>
  mentionsProducer(code) || /\btopic|\babort/i.test(code);

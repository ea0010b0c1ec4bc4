/* Guesses whether a value is a Kafka client, and what its methods and arguments are. */

/**
 * An untyped `orderProducer` is a producer, and a `producerRepository` is not. This can add reports, if its
 * `transaction()` is committed or aborted and the package depends on a client.
 */
export const looksLikeProducer = (name: string): boolean =>
  /(?:producer|kafka(?:client|service)?)\d*$/i.test(name);

/**
 * `new KafkaProducer()` and `createProducer()` create a producer. `new ProducerRecord()` does not, and
 * `getProducer()` may return a shared one. This changes only the advice.
 */
export const looksLikeProducerCreation = (callee: string, isNew: boolean): boolean =>
  /producer\d*$/i.test(callee) && (isNew || /^(?:create|make|new|build)/.test(callee));

/**
 * `createClient()` and `kafka.producer()` make a new object, and `getProducer()` may return a shared one.
 * This can add or remove reports: such a producer is followed, and closing any other such object is no
 * recovery.
 */
export const looksLikeFactory = (name: string): boolean =>
  /^(?:create|make|new|build|open|connect)|^(?:transactional)?producer$/i.test(name);

/**
 * A `JmsProducer` and a `SqlConnection` are not Kafka's, but a `mysqlProducer` may be. This can remove
 * reports.
 */
export const looksLikeOtherProduct = (name: string): boolean =>
  !/kafka/i.test(name) &&
  (/pulsar|jms|stomp|rabbit|amqp|(?:active|rocket|ibm).?mq|artemis|solace|service.?bus/i.test(name) ||
    /(?:sql|mongo|postgres|redis)(?!\w*producer)/i.test(name));

/**
 * A `kafkaOutboxSession` is not Kafka's either, unless the calls on it show that it is. `mq` excludes AutoMQ,
 * which speaks Kafka's protocol.
 */
export const looksLikeOtherSystem = (name: string): boolean =>
  looksLikeOtherProduct(name) ||
  /(?:session|queryRunner|db|database|repository|store|outbox)$|(?<!auto)mq|sql|mongo|redis|sqs/i.test(name);

/** Java's send callback takes `(metadata, exception)`, but a port may pass the error first, or alone. */
export const looksLikeErrorFirst = ([first = '', ...others]: readonly (string | undefined)[]): boolean =>
  others.length === 0 ? !/meta|^md$|res|ack|report|offset/i.test(first) : /^_?ex?$|err|exc/i.test(first);

/**
 * An untyped `consumer` may be Kafka's, so `consumer.seek()` may rewind it, unlike `player.seek()`. This can
 * remove a report.
 */
export const looksLikeClient = (name: string): boolean => /producer|consumer|kafka|admin$/i.test(name);

/** Whether code consumes records, or has a producer or its settings. Such a caller is always analysed. */
export const looksLikeClientCode = (code: string): boolean =>
  /\b[eE]ach(?:Message|Batch)|\.(?:consumer?|producer)\(|@(?:Event|Message)Pattern/.test(code) ||
  /transactional[._]?[iI]d/.test(code);

/** The methods that set up or close a producer. A caller whose calls lead to one is always analysed. */
export const LIFECYCLE_METHODS = ['producer', 'connect', 'initTransactions', 'disconnect', 'close'];

/**
 * `producer.commitTransaction(done)` passes a callback, and `done()` tells the caller that its work has
 * succeeded. This can add a report, or change which rule reports.
 */
export const looksLikeCallback = (name: string): boolean => /^(?:callback|cb|done|next)$/.test(name);

/** `admin.connect()` and `consumer.poll()` are not called on a producer or on the project's own code. */
export const looksLikeOtherClient = (name: string): boolean => /(?:admin|consumer)$/i.test(name);

/** A listener of `disconnected` may notice that its producer was closed. This can remove a report. */
export const looksLikeConnectionEvent = (name: string): boolean => /connect|close|ready/i.test(name);

/** STOMP's `send({ destination })` and web3's `send({ from })` send no record. This can remove reports. */
export const FIELDS_OF_OTHER_SENDS = ['destination', 'from', 'gas'];

/** Finds, in a text, a send on something that is named like a transaction. */
export const TRANSACTIONAL_SEND =
  /(?:\bt|T)(?:r?xn?|ransaction)(?:\(\))?[!?]?\s*\.(?:send(?:Batch|Offsets)?|produce)\(/;

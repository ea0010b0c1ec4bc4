const Bluebird = require('bluebird');
const _ = require('lodash');
const bunyan = require('bunyan');
const { Kafka } = require('kafkajs');

const log = bunyan.createLogger({ name: 'ski-passes' });

class PassBook {
  constructor({ brokers, resort }) {
    this.producer = new Kafka({ clientId: 'ski-passes', brokers }).producer({
      transactionalId: `ski-passes-${resort}`,
      idempotent: true,
      maxInFlightRequests: 1,
    });
  }

  // passes of one lift go out together and in the order of the turnstile
  record(passes) {
    const batches = _.map(_.groupBy(passes, 'lift'), (list, lift) => ({
      topic: `lifts.${lift}`,
      messages: _.sortBy(list, 'at').map((pass) => ({ key: pass.card, value: pass.at })),
    }));

    return Bluebird.resolve(this.producer.transaction()).then((tx) =>
      Bluebird.mapSeries(batches, (batch) => tx.send(batch))
        .catch((error) =>
          Bluebird.resolve(tx.abort())
            .catch((abortError) => log.error(abortError, 'passes not rolled back'))
            .throw(error),
        )
        .then(() => tx.commit())
        .return(passes.length),
    );
  }

  close() {
    return this.producer.disconnect();
  }
}

module.exports = PassBook;

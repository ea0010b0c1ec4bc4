const Kafka = require('node-rdkafka');
const { promisify } = require('node:util');

module.exports = class Ledger {
  constructor(options) {
    this.options = options;
  }
  async open() {
    if (this.options.receipts) this.client = new Kafka.HighLevelProducer(this.options.kafka);
    else this.client = new Kafka.Producer(this.options.kafka);
    await promisify(this.client.connect).call(this.client, {});
    this.client.setPollInterval(50);
    await promisify(this.client.initTransactions).call(this.client, 5000);
  }
  write(entry) {
    return new Promise((resolve, reject) => {
      if (this.options.receipts) {
        this.client.produce('ledger', null, entry.body, null, Date.now(), (error) => (error ? reject(error) : resolve()));
      } else {
        this.client.produce('ledger', null, entry.body, null, Date.now(), entry.id, entry.headers);
        resolve();
      }
    });
  }
  async post(entry) {
    try {
      await promisify(this.client.beginTransaction).call(this.client);
      await this.write(entry);
      await promisify(this.client.commitTransaction).call(this.client, 5000);
    } catch (error) {
      console.error(error);
      process.exit(1);
    }
  }
};

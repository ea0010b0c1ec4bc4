const Kafka = require('node-rdkafka');
const producer = new Kafka.HighLevelProducer({ 'transactional.id': 't' });
exports.publish = function publish(rows, done) {
  if (rows.length === 0) return done();
  let open = rows.length;
  let failure = null;
  producer.beginTransaction((unbegun) => {
    if (unbegun) return done(unbegun);
    for (const row of rows) {
      producer.produce('rows', null, Buffer.from(row), null, Date.now(), (error) => {
        failure = failure || error;
        if (--open > 0) return;
        if (failure) producer.abortTransaction(5000, () => done(failure));
        else producer.commitTransaction(5000, done);
      });
    }
  });
};

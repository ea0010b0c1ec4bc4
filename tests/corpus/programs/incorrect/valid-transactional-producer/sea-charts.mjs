import { Producer, stringSerializers } from '@platformatic/kafka';

const open = (region) =>
  new Producer({
    clientId: `sea-charts-${region}`,
    bootstrapBrokers: ['kafka-0:9092', 'kafka-1:9092'],
    serializers: stringSerializers,
    idempotent: true,
  });

export function publishTiles(region, tiles, done) {
  const producer = open(region);
  const messages = tiles.map((tile) => ({
    topic: 'charts.tiles',
    key: `${tile.z}/${tile.x}/${tile.y}`,
    value: tile.digest,
  }));

  const finish = (reason) => {
    producer.close(true, (closeErr) => {
      if (closeErr) console.warn(`tiles of ${region}: producer not closed`, closeErr);
      done(reason);
    });
  };

  producer.beginTransaction({}, (beginErr, transaction) => {
    if (beginErr) return finish(beginErr);

    transaction.send({ messages }, (sendErr) => {
      if (sendErr) {
        return transaction.abort((abortErr) => {
          finish(abortErr ? new AggregateError([sendErr, abortErr], 'tiles not rolled back') : sendErr);
        });
      }
      transaction.commit((commitErr) => finish(commitErr ?? null));
    });
  });
}

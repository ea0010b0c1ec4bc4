import { Producer } from '@platformatic/kafka';
const producer = new Producer({
  clientId: 'c',
  bootstrapBrokers: ['b'],
  idempotent: true,
  producerId: -1n, producerEpoch: -1, transactionalId: 't',
});

export function run(m, done) {
  producer.beginTransaction({}, done);
}
export const end = () => producer.transaction.commit();

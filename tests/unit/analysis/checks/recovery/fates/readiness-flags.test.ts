import { HERE, itTellsApart, transaction, twins } from '../../../../../harness/twins.ts';

const ensuring = (connect: string) => `import { KafkaJS } from '@confluentinc/kafka-javascript';
let producer, isHealthy = false;
async function ensure() {
  if (isHealthy) return;
  producer = new KafkaJS.Kafka({}).producer({ kafkaJS: { transactionalId: 'a' } });
  ${connect}
}
export async function tick(messages) {
  try {
    await ensure();
    try { ${transaction()} } catch { isHealthy = false; }
  } catch (error) { ${HERE} console.error(error); }
}`;

itTellsApart('require-application-recoverable-path', [
  twins(
    'a flag that is set before the connect',
    ensuring,
    'isHealthy = true; await producer.connect();',
    'await producer.connect(); isHealthy = true;',
  ),
]);

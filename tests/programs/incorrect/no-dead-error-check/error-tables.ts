import { Producer } from '@platformatic/kafka';
const producer = new Producer({
  clientId: 'c',
  bootstrapBrokers: ['b'],
  idempotent: true,
  transactionalId: 't',
});
const undo = (tx) => tx.abort().catch(console.warn);
function listed(error, out = []) {
  out.push(error);
  for (const inner of error.errors ?? []) listed(inner, out);
  return out;
}
function* yielded(error) {
  yield error;
  for (const inner of error.errors ?? []) yield* yielded(inner);
}
export async function run(messages) {
  const tx = await producer.beginTransaction();
  try {
    await tx.send({ messages });
  } catch (e) {
    if ([e].some((one) => one.apiId === 'PRODUCER_FENCED')) await producer.close();
    else await undo(tx);
    throw e;
  }
  await tx.commit();
}

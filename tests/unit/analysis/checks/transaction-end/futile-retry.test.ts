import { ABORT, HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.ts';

itTellsApart('no-futile-retry', [
  twins(
    'a retry of a transaction whose work is a callback',
    (recovery) => `${KAFKAJS} let producer = make();
async function runOnce(work) {
  const tx = await producer.transaction();
  try { await work(tx); } catch (error) { ${ABORT} throw error; }
  await tx.commit();
}
export async function run(work, pool) {
  ${HERE} for (let attempt = 1; ; attempt++) {
    try { return await runOnce(work); } catch (error) { if (attempt === 3) throw error; ${recovery} }
  }
}`,
    '',
    'await pool.repair(producer);',
  ),
]);

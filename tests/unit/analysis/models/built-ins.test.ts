/* Error classes often restore their prototype, for targets before ES2015. */
import { describe } from 'vitest';
import { ABORT, HERE, itTellsApart, KAFKAJS, twins } from '../../../harness/twins.ts';

const retrying = (prototype: string) => (finalMessage: string) => `${KAFKAJS}
class ServiceError extends Error {
  constructor(message) { super(message); Object.setPrototypeOf(this, ${prototype}); }
}
async function transact(record) {
  const producer = make();
  await producer.connect();
  const tx = await producer.transaction();
  try { await tx.send(record); } catch (error) { ${ABORT} throw error; }
  try { await tx.commit(); } catch { throw new ServiceError('Commit outcome unknown'); }
}
export async function add(record) {
  for (let attempt = 0; attempt < 3; attempt++) { ${HERE}
    try { return await transact(record); }
    catch (error) { if (error.message.includes('${finalMessage}') || attempt === 2) throw error; }
  }
}`;

describe('an error that restores its prototype keeps its fields', () => {
  itTellsApart(
    'no-replay-after-commit',
    ['new.target.prototype', 'ServiceError.prototype'].map((prototype) =>
      twins(`with ${prototype}`, retrying(prototype), 'Invalid topic', 'Commit outcome unknown'),
    ),
  );
});

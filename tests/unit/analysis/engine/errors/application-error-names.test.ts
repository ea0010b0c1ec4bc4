/* A wrapper may give an error a name that the client never uses. */
import { HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.ts';

const translating =
  (wrap: string) =>
  (name: string): string => `${KAFKAJS}
class BusError extends Error { constructor(type, cause) { super('failed', { cause }); this.type = type; } }
function translate(error) {
  const type = error.type === 'INVALID_PRODUCER_EPOCH' ? '${name}' : error.type;
  ${wrap}
}
export async function commit() {
  const tx = await make().transaction();
  try { await tx.commit().catch(translate); } catch (error) {
    ${HERE} if (error.type === 'PRODUCER_FENCED') console.warn('fenced');
    throw error;
  }
}`;

itTellsApart(
  'no-dead-error-check',
  [
    'throw new BusError(type, error);',
    'error.type = type; throw error;',
    'throw { type, cause: error };',
  ].map((wrap) =>
    twins(`a name that is not set by ${wrap}`, translating(wrap), 'OLD_EPOCH', 'PRODUCER_FENCED'),
  ),
);

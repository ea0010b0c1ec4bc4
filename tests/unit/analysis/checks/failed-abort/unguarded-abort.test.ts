import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const retrying = (
  thrown: string,
  retried = 'NotEnoughReplicasException',
) => `export async function publish(producer, record) {
  let last;
  for (let attempt = 0; attempt < 3; attempt++) {
    try {
      await producer.beginTransaction();
      await producer.send(record);
      return await producer.commitTransaction();
    } catch (error) {
      if (error.name !== '${retried}') throw error;
      console.warn((last = error));
      await producer.abortTransaction(); ${HERE}
    }
  }
  throw ${thrown};
}`;

itTellsApart('no-unguarded-abort', [
  twins('a retry loop that ends with the original error', retrying, 'last', "new Error('gave up')"),
  twins(
    'an abort after an error that is not abortable',
    (retried) => retrying('last', retried),
    'NotEnoughReplicasException',
    'TransactionAbortableException',
  ),
]);

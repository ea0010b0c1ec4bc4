/* Parts of programs with the Java client's API that the tests of several modules share. */

/* Parts of programs with the Java client's API that the tests of several modules share. */

/* Parts of programs with the Java client's API that the tests of several modules share. */

/* Parts of programs with the Java client's API that the tests of several modules share. */
export const JAVA_IMPORTS = `import { TimeoutException, TransactionAbortableException, open, withProducer } from '@acme/kafka';
import assert from 'node:assert';
import { fail, notify } from '@acme/operations';
import { notFound as missing, redirect } from 'next/navigation';
import { program } from 'commander';`;

/** A function whose handler swallows the error of the commit on line 4. */
export const swallowingPublisher = (begin: string, commit: string): string => `
  export async function publish() {
    ${begin}
    try { ${commit} } catch (error) { console.error(error); }
  }`;
export const JAVA_SWALLOWS = swallowingPublisher(
  'producer.beginTransaction();',
  'await producer.send(record); await producer.commitTransaction();',
);

/** A transaction in the Java client's API, with a handler for one error of one call. */
export function handlingErrorOf(
  call: 'send' | 'commit',
  error: string,
  reaction: string,
  after = '',
): string {
  const step = (name: string, code: string): string =>
    name === call
      ? `try { ${code} }\n  catch (error) { if (error.name !== '${error}') throw error; ${reaction} }`
      : code;
  return `export async function publish(producer, record) {
  await producer.beginTransaction();
  ${step('send', 'await producer.send(record);')}
  ${step('commit', 'await producer.commitTransaction();')}
  ${after}
}`;
}

export const ABORTABLE = 'TransactionAbortableException';

// The commit's argument rules out a restart, so that the fix removes the resend.
export const storingWithLoop = (loop: string) => `async function store(producer, record) {
  await producer.beginTransaction();
  try {
    ${loop}
    await producer.commitTransaction(5000);
  } catch (failure) {
    await producer.close();
    throw failure;
  }
}`;

// The commit's argument rules out a restart, so that the fix removes the resend.
export const resendingPublisher = (parameter = 'record', loop = ''): string => `
export async function publish(producer, ${parameter}) {
  await producer.beginTransaction();
  try {
    ${loop} await producer.send(record).catch((error) => {
      if (error.name !== 'TimeoutException') throw error;
      return producer.send(record);
    });
    await producer.commitTransaction(5000);
  } catch (error) {
    await producer.close();
    throw error;
  }
}`;

import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { RENEWABLE_PRODUCER, returningInTry } from '../../../../harness/programs/kafkajs.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const RULE = 'require-application-recoverable-path';

const inOneTry = (handler: string) => `${RENEWABLE_PRODUCER}
export async function publish(messages) {
  let tx;
  try {
    tx = await producer.transaction();
    await tx.send({ topic: 'orders', messages });
    await tx.commit();
  } catch (error) { ${HERE}
    ${handler}
  }
}`;

const ABORT = 'await tx.abort().catch(console.warn);';

const commitAfterTry = (end: string, commit: string) => `${RENEWABLE_PRODUCER}
export async function publish(messages) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'orders', messages });
  } catch (error) {
    ${ABORT}
    await renew();
    ${end}
  }
  ${commit} ${HERE}
}`;

const counting = (handler: string) => `${RENEWABLE_PRODUCER}
let epoch = 0, current = 0;
export async function publish(messages) {
  if (current !== epoch) { await renew(); current = epoch; }
  try { await write(messages); }
  catch (error) { ${HERE}
    ${handler}
    throw error;
  }
}`;

const importing = (after: string) => `${RENEWABLE_PRODUCER}
export async function importAll(rows) {
  for (const row of rows) {
    let failure;
    try { await write(row); }
    catch (error) { failure = error; } ${HERE}
    if (failure) { ${after} }
  }
}`;

const retrying = (handler: string) => `${RENEWABLE_PRODUCER}
export async function publish(messages) {
  for (let attempt = 1; ; attempt++) {
    let tx;
    try {
      tx = await producer.transaction();
      await tx.send({ topic: 'orders', messages });
    } catch (error) { ${HERE}
      await tx?.abort().catch(console.warn);
      ${handler}
      if (attempt < 3) continue;
      throw error;
    }
    return tx.commit().catch(() => process.exit(1));
  }
}`;

itTellsApart(RULE, [
  twins(
    'a replacement after a failed commit only',
    inOneTry,
    `if (tx?.isActive()) ${ABORT} else await renew(); throw error;`,
    `if (tx?.isActive()) ${ABORT} await renew(); throw error;`,
  ),
  twins(
    'a replacement after a failed send only',
    (commit) => commitAfterTry('throw error;', commit),
    'await tx.commit();',
    'await tx.commit().catch(async (error) => { await renew(); throw error; });',
  ),
  twins(
    'a throw that keeps the producer, if the recovering path throws too',
    (end) => commitAfterTry(end, 'await tx.commit();'),
    'throw error;',
    'return false;',
  ),
  twins(
    'a missing await before a replacement',
    returningInTry('await renew(); throw error;'),
    'write(messages)',
    'await write(messages)',
  ),
  twins(
    'a missing await before an exit',
    returningInTry('process.exit(1);'),
    'write(messages).then(() => true)',
    'write(messages).catch(() => process.exit(1))',
  ),
  twins(
    'a missing await only if the handler recovers',
    (handler) => returningInTry(handler)('write(messages)'),
    'await renew(); throw error;',
    'console.error(error); throw error;',
  ),
  twins(
    'a generation that only a listed error raises',
    counting,
    "if (error.type === 'INVALID_PRODUCER_EPOCH') epoch++;",
    'epoch++;',
  ),
  twins(
    'an error that is copied to a variable and logged',
    importing,
    'console.error(failure);',
    'throw failure;',
  ),
  twins(
    'a listed recovery instead of the futile retry that follows',
    retrying,
    "if (error.type === 'INVALID_PRODUCER_EPOCH') await renew();",
    'await renew();',
  ),
]);

it('names both paths', () => {
  const code = inOneTry(`if (tx?.isActive()) ${ABORT} else await renew(); throw error;`);
  const lineOf = (text: string) => code.split('\n').findLastIndex((line) => line.includes(text)) + 1;

  expect(lint(code, 'a.js').map(({ message }) => message)).toEqual([
    `The producer is replaced after a failed commit (line ${lineOf('tx.commit')}), but kept after an unknown error from \`send()\` (line ${lineOf('tx.send')}), which leaves it unusable too. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.`,
  ]);
});

/* A lock or a database has errors of its own, however its promise reaches the handler. */
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const SET_UP = `${KAFKAJS}
  import { database, withLock, runWithTransaction } from 'infrastructure';
  const producer = make();
  await producer.connect();`;

const HANDLERS: Record<string, (body: string) => string> = {
  "a lock's `catch()`": (body) => `await withLock('orders', () => publish(rows)).catch((error) => ${body});`,
  "a helper's `catch()`": (body) => `await saveAndPublish(rows).catch((error) => ${body});`,
  'a chain of promises': (body) =>
    `await database.insert(rows).then(() => publish(rows)).catch((error) => ${body});`,
  'the handler of a stored promise': (body) =>
    `const saved = database.transaction(() => publish(rows)); try { await saved; } catch (error) ${body}`,
};

itTellsApart(
  'no-dead-error-check',
  Object.entries(HANDLERS).map(([name, handler]) =>
    twins(
      `a test for an error that kafkajs never raises in ${name}`,
      (test) => `${SET_UP}
        async function publish(messages) { ${transaction()} }
        async function saveAndPublish(rows) { await database.insert(rows); await publish(rows); }
        export async function run(rows) { ${handler(`{ if (${test}) console.warn(error); throw error; }`)} }`,
      `error.type === 'PRODUCER_FENCED' ${HERE}`,
      "error.code === '23505'",
    ),
  ),
);

/* The terminal says each thing once, and its parts agree. */
import { describe, expect, it } from 'vitest';
import { checked, FLOATING, KAFKAJS } from './checked.js';
import { invoked } from './invoked.js';
import { project } from './project.js';

const TRANSACTION = `const tx = await producer.transaction();
  try { await tx.commit(); } catch (error) { await tx.abort(); console.error(error); }`;
const PUBLISHER = `${KAFKAJS}export async function publish() { ${TRANSACTION} }\n`;
const NOTE = 'A failed commit can leave';

const consumer = (body: string): string => `${KAFKAJS.replace('const producer', 'let producer')}
  await new Kafka({}).consumer({ groupId: 'g' }).run({ autoCommit: false, async eachMessage() { ${body} } });`;

const printed = async (text: string, ...args: string[]): Promise<string> =>
  (await invoked(['check', ...args], project({ 'a.js': text }), { columns: 200 })).out;

describe('the advice on recreating a producer', () => {
  it('comes once, with a command for each module style', async () => {
    const folder = project({ 'a.js': PUBLISHER, 'b.js': PUBLISHER, 'c.ts': PUBLISHER });
    const { out } = await invoked(['check'], folder, { columns: 120 });

    expect(out.match(/ recipe /g)).toHaveLength(2);
    expect(out.slice(out.indexOf('To recreate'))).toMatchInlineSnapshot(`
      "To recreate a producer, close it in a \`catch\`, clear its variable even if that fails, and create one in the next call:
        - Create it, connect it and begin inside the \`try\` of that \`catch\`, because each of these can fail too.
        - Let calls wait for each other, because a producer has one transaction at a time.
        - On shutdown, refuse new calls, wait for the rest, and then close the producer.
      For a publisher that queues its calls and replaces its producer, run:
        kafka-transactions recipe publisher --client kafkajs --js
        kafka-transactions recipe publisher --client kafkajs
      To read about a rule: kafka-transactions rule require-application-recoverable-path

      6 errors.
      Checked 3 transactions in 3 of 3 source files, with kafkajs. Preset: strict.
      "
    `);
  });

  it('says that an exit takes precedence, if the run asks for both', async () => {
    const { out } = await invoked(['check'], project({ 'a.js': PUBLISHER, 'b.js': consumer(TRANSACTION) }));

    expect(out).toContain('uses the same producer, exit instead of recreating it.');
  });

  it('is left out if no report asks for a new producer', async () => {
    expect(await printed(FLOATING)).not.toContain('To recreate');
  });

  it('is left out for a consumer that is told to exit', async () => {
    expect(await printed(consumer(TRANSACTION))).toContain('recipe consumer');
    expect(await printed(consumer(TRANSACTION))).not.toMatch(/recreate/i);
    expect(await printed(consumer(TRANSACTION), '-f', 'json')).not.toMatch(/recreate/i);
  });
});

it('names no recipe that exits for a consumer that is told to recreate itself', async () => {
  const text = consumer(`try { const tx = await producer.transaction(); await tx.commit(); } catch (error) {
    if (error.type === 'INVALID_PRODUCER_EPOCH') producer = new Kafka({}).producer(settings);
  }`);

  expect(await printed(text)).toContain('Recreate the producer and the consumer');
  expect(await printed(text)).not.toMatch(/To recreate| recipe /);
  expect(await printed(text, '-f', 'concise')).toContain('Alternatively, for a consumer that exits');
});

describe('the note on a kept producer', () => {
  it('is left out of the terminal only, if a report asks for a new producer', async () => {
    const json = await printed(PUBLISHER, '-f', 'json');

    expect(await printed(PUBLISHER)).not.toMatch(/\bnote/);
    expect(json).toContain(NOTE);
    expect(json).not.toContain('commitKeys');
  });

  it('stays for another transaction', async () => {
    const other =
      'export async function other() { const tx = await producer.transaction(); await tx.commit(); }';

    expect(await printed(PUBLISHER + other)).toContain(NOTE);
  });

  it('stays if the baseline hides the report', async () => {
    expect(await printed(PUBLISHER, '--suppress-all')).toContain(NOTE);
  });
});

it('says only in JSON that no fix is known', async () => {
  const text = `${KAFKAJS}const tx = await producer.transaction();`;

  expect((await checked(project({ 'a.js': text }))).reports[0]?.noFixReason).toContain('No fix is known');
  expect(await printed(text)).not.toContain('no fix');
});

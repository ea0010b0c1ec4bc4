import { describe, expect, it } from 'vitest';
import { checked } from '../../../../harness/checked.ts';
import { kafkajs } from '../../../../harness/client-preludes.ts';
import { lint } from '../../../../harness/lint.ts';
import { replacementAdvice, swallowedMessage } from '../../../../harness/main-rules.ts';
import { JAVA_SWALLOWS, swallowingPublisher } from '../../../../harness/programs/java-api.ts';
import { firstMessageFrom, messageTextsFrom } from '../../../../harness/reports.ts';
import { project } from '../../../../harness/temporary-project.ts';

const ASK_OWNER = 'exit the process, or replace the producer in the code that creates it.';

const swallowedMessageFor = (code: string): string | undefined =>
  firstMessageFrom('require-application-recoverable-path', code);

const KAFKAJS = "import { Kafka } from 'kafkajs'; const kafka = new Kafka({ brokers: ['kafka:9092'] });";
const CREATE = "kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 })";

describe('a producer that other code keeps', () => {
  const program = (declaration: string): string => `${KAFKAJS} import { Audit, createAudit } from 'audit';
    ${declaration}
    export async function publish(record) {
      const tx = await producer.transaction();
      try { await tx.send(record); await tx.commit(); } catch (error) { console.error(error); }
    }`;
  const messageWith = (declaration: string): string | undefined =>
    lint(program(declaration), 'program.js').find(({ message }) => message.includes('replace'))?.message;

  it.each([
    `export const producer = ${CREATE};`,
    `const producer = ${CREATE}; export { producer };`,
    `const producer = ${CREATE}; export const audit = new Audit(producer);`,
    `const producer = ${CREATE}; export const audit = createAudit({ producer });`,
    `const producer = ${CREATE}; export function start() { return createAudit(producer); }`,
  ])('is not closed by its file alone: %s', (declaration) => {
    expect(messageWith(declaration)).toContain(ASK_OWNER);
  });

  it('is not closed by its class alone if it is lent from a field', () => {
    const code = `${KAFKAJS} import { Audit } from 'audit';
      export class Orders {
        constructor() { this.producer = ${CREATE}; this.audit = new Audit(this.producer); }
        async publish(record) {
          const tx = await this.producer.transaction();
          try { await tx.send(record); await tx.commit(); } catch (error) { await tx.abort(); throw error; }
        }
      }`;

    expect(firstMessageFrom('no-abort-after-commit', code)).toContain(ASK_OWNER);
    expect(
      firstMessageFrom('no-abort-after-commit', code.replace('Audit(this.producer)', 'Audit()')),
    ).toContain('disconnect it');
  });

  it('is replaced by its file if only its methods are called', () => {
    expect(messageWith(`const producer = ${CREATE}; await producer.connect();`)).toContain('disconnect it');
  });
});

it('does not take `new ProducerRecord()` for the creation of a shared producer', () => {
  const code = `import { getProducer, ProducerRecord } from 'acme-kafka';
    export async function publish(order) {
      const producer = await getProducer();
      await producer.beginTransaction();
      try {
        await producer.send(new ProducerRecord('orders', order));
        await producer.commitTransaction();
      } catch (error) { console.error(error); }
    }`;

  expect(swallowedMessageFor(code)).toContain(ASK_OWNER);
});

const ALWAYS = 'After any error, even from the begin or the abort,';
const JAVA_POLICY =
  "Abort only after TransactionAbortableException, a send's timeout or an error of your own. After any other error, or a failed abort,";

const THIRD_RULE = 'require-application-recoverable-path';
const SWALLOWS = swallowingPublisher('const tx = await producer.transaction();', 'await tx.commit();');

describe('who replaces the producer', () => {
  const problem = `${swallowedMessage('commit')} Rethrow the error. ${ALWAYS}`;

  it('is the file that creates it', () => {
    expect(messageTextsFrom(THIRD_RULE, kafkajs(SWALLOWS))).toEqual([
      `${problem} ${replacementAdvice('disconnect')}`,
    ]);
  });

  it('is the owner of a parameter, even if the file creates another producer', () => {
    const typed = "publish(/** @type {import('kafkajs').Producer} */ producer)";
    const code = kafkajs(SWALLOWS.replace('publish()', typed));

    expect(messageTextsFrom(THIRD_RULE, code)).toEqual([`${problem} ${ASK_OWNER}`]);
  });

  it('is the module that exports it', async () => {
    const folder = project({
      'kafka.js': kafkajs('export { producer };'),
      'a.js': `import { producer } from './kafka.js';${SWALLOWS}`,
    });

    expect((await checked(folder)).reports.map(({ message }) => message)).toEqual([
      `${problem} ${ASK_OWNER}`,
    ]);
  });

  it.each([
    ['const producer = new KafkaProducer(settings);', replacementAdvice('close')],
    ['const producer = createProducer(settings);', replacementAdvice('close')],
    ['const producer = getProducer();', ASK_OWNER],
    ["import { producer } from 'acme-shared'; const audit = createProducer();", ASK_OWNER],
  ])('follows from a name with the Java API: %s', (source, action) => {
    const code = `import { KafkaProducer, createProducer, getProducer } from 'acme-kafka'; ${source}`;

    expect(messageTextsFrom(THIRD_RULE, code + JAVA_SWALLOWS)).toEqual([
      `${swallowedMessage('commitTransaction')} Rethrow every error. ${JAVA_POLICY} ${action}`,
    ]);
  });

  it('is the owner of a parameter with the Java API too', () => {
    const other = "import { createProducer } from 'acme-kafka'; const audit = createProducer();";
    const code = other + JAVA_SWALLOWS.replace('publish()', 'publish(producer)');

    expect(messageTextsFrom(THIRD_RULE, code)).toEqual([
      `${swallowedMessage('commitTransaction')} Rethrow every error. ${JAVA_POLICY} ${ASK_OWNER}`,
    ]);
  });
});

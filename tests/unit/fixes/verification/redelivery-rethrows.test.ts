/* Each kind of harm has a program that must get no offer, and a near twin that gets one. */
import { describe, expect, it } from 'vitest';
import { checked, read } from '../../../harness/checked.js';
import { invoked } from '../../../harness/invoked.js';
import { project } from '../../../harness/temporary-project.js';
import { describedMessagesOf } from '../../../harness/whole-descriptions.js';
import { logged, CONSUMER, KAFKAJS, supervised } from '../../../harness/fix-preludes.js';

/**
 * Every rethrow in a consumer asks to check that no record always fails, and every abort on a kept producer
 * that it is not reused. Every send that moves into a transaction asks about an abort. Those checks tell no
 * twins apart.
 */
const ASKS_FOR_CHECK =
  /[Cc]heck that (?!no record always fails|the producer is not reused|the record need not survive)/;

/**
 * The texts that the reports of a rule offer to write. An editor fix, which asks for a check, is left
 * out.
 */
function offersOf(rule: string, code: string): string[] {
  const reports = describedMessagesOf(code, 'program.ts').filter(({ ruleId }) =>
    ruleId?.endsWith(`/${rule}`),
  );
  expect(reports).not.toEqual([]);
  return reports.flatMap(({ fix, suggestions = [] }) =>
    fix ? fix.text : suggestions.flatMap((one) => (ASKS_FOR_CHECK.test(one.desc) ? [] : one.fix.text)),
  );
}

function itWithholds(name: string, rule: string, harmful: string, harmless: string): void {
  it(name, () => {
    expect(offersOf(rule, `${KAFKAJS}\n${harmful}`)).toEqual([]);
    expect(offersOf(rule, `${KAFKAJS}\n${harmless}`)).not.toEqual([]);
  });
}

const transaction = (handler: string, work = 'await tx.send(m); await tx.commit();', owner = ''): string =>
  `const tx = await ${owner}producer.transaction(); try { ${work} } catch (e) { ${handler} }`;
const exported = (body: string): string => `export async function run(m) { ${body} }`;
const SWALLOWS = 'try { await write(m); } catch (e) { console.warn(e); }';
const ABORTS = 'await tx.abort(); throw e;';

describe('without a fault, an offer changes no call', () => {
  const sending = (send: string): string => `
    const topical = { ...producer, send: (record) => producer.send({ topic: 't', ...record }) };
    ${exported(`${transaction('await undo(tx); throw e;', `await ${send};`)} await tx.commit();`)}`;
  itWithholds(
    'a send stays with the wrapper that adds its topic',
    'no-operation-outside-transaction',
    sending('topical.send({ messages: m })').replace(
      'await producer.transaction',
      'await topical.transaction',
    ),
    sending("producer.send({ topic: 't', messages: m })"),
  );

  const factory = (id: string): string => `
    export const open = (id) => kafka.producer({ transactionalId: ${id} });
    ${exported("const tx = await open('a').transaction(); await tx.commit();")}`;
  itWithholds(
    'a factory that may make plain producers keeps its settings',
    'valid-transactional-producer',
    factory('id'),
    factory("'orders'"),
  );

  const limited = (comment: string): string => `
    const own = kafka.producer({
      transactionalId: 't',
      idempotent: true,
      maxInFlightRequests: 5, ${comment}
    });
    ${exported('const tx = await own.transaction(); await tx.commit();')}`;
  itWithholds(
    'a value with a comment is not replaced',
    'valid-transactional-producer',
    limited('// five keep the pipeline full'),
    limited(''),
  );
});

describe('a rethrow is no unsafe fix', () => {
  const RULE = 'require-application-recoverable-path';
  const harmless = supervised(exported(SWALLOWS));

  itWithholds('where a caller in another file may drop the promise', RULE, exported(SWALLOWS), harmless);
  itWithholds(
    'where it would skip a clean-up',
    RULE,
    supervised(exported(`const timer = setInterval(library.beat); ${SWALLOWS} clearInterval(timer);`)),
    supervised(
      exported(`const timer = setInterval(library.beat); ${SWALLOWS} finally { clearInterval(timer); }`),
    ),
  );
  itWithholds(
    'where it would end a stream',
    RULE,
    `import { mergeMap } from 'rxjs';
    library.orders.pipe(mergeMap(async (m) => { ${SWALLOWS} })).subscribe({ error: () => process.exit(1) });`,
    harmless,
  );
  itWithholds(
    'where a comment says that the error is meant to end',
    RULE,
    harmless.replace('console.warn(e);', 'console.warn(e); /* best effort */'),
    harmless,
  );

  const consuming = (wait: string): string =>
    `${CONSUMER}.run({ async eachMessage(m) { ${SWALLOWS.replace('(m);', `(m); await ${wait};`)} } });`;
  itWithholds(
    'where a record would be delivered again for an error of other code',
    RULE,
    consuming('classify(m)'),
    consuming('new Promise((resolve) => setTimeout(resolve, 10))'),
  );

  it('around the runner, whose new producer would repeat a commit in doubt', async () => {
    const code = `import { Kafka } from 'kafkajs';
import { createTransactionRunner } from './runner.js';
const kafka = new Kafka({});
const runner = createTransactionRunner(() => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 }));
await kafka.consumer({ groupId: 'g' }).run({
  autoCommit: false,
  async eachMessage({ topic, partition, message }) {
    const partitions = [{ partition, offset: (BigInt(message.offset) + 1n).toString() }];
    try {
      await runner.run((tx) => tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic, partitions }] }));
    } catch (e) {
      console.warn(e);
    }
  },
});`;
    const { out } = await invoked(['runner', '--client', 'kafkajs'], project({}));
    const { reports } = await checked(project({ 'a.ts': code, 'runner.ts': out }));

    expect(reports).toMatchObject([{ rule: 'require-rewind-after-abort', suggestions: [] }]);
  });
});

describe('an abort', () => {
  it('is not skipped or guarded before code that announces it', () => {
    const code = `${KAFKAJS}\n${supervised(exported(transaction("await tx.abort(); m.state = 'aborted'; throw e;")))}`;

    const [offer] = describedMessagesOf(code, 'program.ts').flatMap(({ suggestions = [] }) => suggestions);

    expect(offer?.fix.text).toBe('if (!tx.isActive()) { throw e; } ');
    expect(offer?.desc).toMatch(ASKS_FOR_CHECK);
  });

  itWithholds(
    'is not added where it would follow one that has failed',
    'require-transaction-end',
    exported(transaction('throw e;', 'await tx.send(m); await tx.abort();')),
    exported(`${transaction('throw e;', 'await tx.send(m);')} await tx.commit();`),
  );

  const retrying = (resend: string): string =>
    exported(
      `for (let n = 0; n < 3; n++) { ${transaction(`${resend} continue;`, 'await tx.send(m);')} await tx.commit(); return; }`,
    ).replace('const tx =', 'const producer = make(); await producer.connect(); const tx =');
  itWithholds(
    'is not added where a resend hides what the next round does',
    'require-transaction-end',
    retrying('await tx.send(m).catch(console.warn);'),
    retrying(''),
  );

  it('is skipped on the line that it shares with other statements', () => {
    const code = `${KAFKAJS}\n${logged(exported(`if (!m) return; ${transaction('console.warn(e); await tx.abort().catch(console.warn); throw e;')}`))}`;

    expect(offersOf('no-abort-after-commit', code)).toEqual([
      expect.stringContaining('if (tx.isActive()) { await tx.abort().catch(console.warn); }'),
    ]);
  });
});

it('names an error that was called _', () => {
  const code = `${KAFKAJS}\n${supervised(exported('try { await write(m); } catch (_) { console.warn(); }'))}`;

  expect(offersOf('require-application-recoverable-path', code)).toEqual([
    'error) { console.warn(); throw error; }',
  ]);
});

describe('the last report about a producer that stays broken is removed only by an editor fix', () => {
  const RULE = 'no-abort-after-commit';
  const late = exported(transaction(ABORTS));
  const service = `export class Orders {
    producer = make();
    async place(m) { ${transaction(ABORTS, undefined, 'this.')} }
  }`;

  itWithholds(
    'from a module that keeps it',
    RULE,
    `producer.on('producer.connect', library.log); ${late}`,
    supervised(late),
  );
  itWithholds(
    'from a class whose instance the file keeps',
    RULE,
    `${service.replace('make();', 'make(); plain = (m) => this.producer.send(m);')} export default new Orders();`,
    service,
  );
  const factory = `export const open = (producer: import('kafkajs').Producer) => ({
    async place(m) { ${transaction(ABORTS)} },
  });`;
  itWithholds(
    'from a factory to which the file passes it',
    RULE,
    `${factory.replace('export ', '')} export const orders = open(make());`,
    factory,
  );
  itWithholds(
    'from the callback of an unknown consumer',
    'require-application-recoverable-path',
    `library.consumer.run({ async eachMessage(m) { ${SWALLOWS} } });`,
    `${CONSUMER}.run({ async eachMessage(m) { ${SWALLOWS} } });`,
  );
});

describe('where the code does not tell the client', () => {
  const code = `export async function run(producer, messages) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 't', messages });
    await tx.commit();
  } catch (e) {
    console.warn(e);
    await tx.abort();
    throw e;
  }
}`;
  const CONFLUENT = '@confluentinc/kafka-javascript';

  async function fixedWith(...clients: string[]): Promise<string> {
    const dependencies = Object.fromEntries(clients.map((name) => [name, '*']));
    const cwd = project({ 'a.js': code, 'package.json': JSON.stringify({ dependencies }) });
    const { reports, fixed } = await checked(cwd, '--fix', '--unsafe-fixes');
    expect(reports).toHaveLength(1 - fixed.length);
    return read(cwd, 'a.js');
  }

  it('writes for the only one that package.json names', async () => {
    expect(await fixedWith('kafkajs')).toMatch(
      /canAbort = false;\s+await tx\.commit\(\);[^]*if \(canAbort\) \{/,
    );
    expect(await fixedWith(CONFLUENT)).toContain("if (commitError.name === 'KafkaJSTimeout') {");
  });

  it('writes nothing if it names none or two', async () => {
    expect([await fixedWith(), await fixedWith('kafkajs', CONFLUENT)]).toEqual([code, code]);
  });
});

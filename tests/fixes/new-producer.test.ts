/* The suggestions that mend the whole handler of kafkajs's manual: by a new producer, or in a consumer by an exit. */
import { describe, expect, it } from 'vitest';
import { messagesOf } from '../lint.js';

const HEAD = "import { Kafka } from 'kafkajs';\nconst kafka = new Kafka({ brokers: ['kafka:9092'] });\n";
const CREATE = "kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 })";
const REPLACE = 'Abort only if `tx.isActive()`, replace the producer, and pass the error on.';
const NOT_REPLACED = 'The producer is not replaced: check that the process then ends.';

const guard = (method: string, text: string, type = ''): string =>
  `.catch((${method}Error${type}) => console.error('Failed to ${method} the ${text}:', ${method}Error))`;

/** The suggestions of the report on the abort. */
function offersIn(code: string, filename = 'orders.js') {
  const report = messagesOf(code, filename).find(({ ruleId }) => ruleId?.endsWith('no-abort-after-commit'));
  expect(report).toBeDefined();
  return (report?.suggestions ?? []).map(({ desc, fix: { range, text } }) => ({
    desc,
    output: code.slice(0, range[0]) + text + code.slice(range[1]),
  }));
}

const publishing = (
  setUp: string,
  { before = '', after = '', end = '\n    throw error;' } = {},
): string => `${HEAD}${setUp}
export async function publish(record) {${before}
  const tx = await producer.transaction();
  try {
    await tx.send(record);
    await tx.commit();${after}
  } catch (error) {
    await tx.abort();${end}
  }
}
`;
const CONNECTED = `const producer = ${CREATE};\nawait producer.connect();`;

describe('a producer in a variable', () => {
  it('is replaced and connected before the old one is disconnected', () => {
    const output = `${HEAD}const createProducer = () => ${CREATE};
let producer = createProducer();
await producer.connect();
export async function publish(record) {
  const tx = await producer.transaction();
  try {
    await tx.send(record);
    await tx.commit();
  } catch (error) {
    if (tx.isActive()) {
      await tx.abort()${guard('abort', 'transaction')};
    }
    const brokenProducer = producer;
    producer = createProducer();
    await producer.connect()${guard('connect', 'new producer')};
    await brokenProducer.disconnect()${guard('disconnect', 'old producer')};
    throw error;
  }
}
`;

    expect(offersIn(publishing(CONNECTED))).toEqual([{ desc: REPLACE, output }]);
    expect(messagesOf(output, 'orders.js')).toEqual([]);
  });

  it('is not connected where each call does that', () => {
    const [offer] = offersIn(
      publishing(`const producer = ${CREATE};`, { before: '\n  await producer.connect();' }),
    );

    expect(offer?.output).toContain('producer = createProducer();\n    await brokenProducer.disconnect()');
  });

  it('comes from the factory that the file has, with its listeners', () => {
    const factory = `function open() {\n  const made = ${CREATE};\n  made.on('producer.connect', console.info);\n  return made;\n}`;
    const [offer] = offersIn(publishing(`${factory}\nlet producer = open();\nawait producer.connect();`));

    expect(offer?.output).toContain('const brokenProducer = producer;\n    producer = open();');
  });

  it('is replaced by a second handler in the same way', () => {
    const other = publishing('').replace(HEAD, '').replace('publish', 'retract');
    const [first] = offersIn(publishing(CONNECTED) + other);
    const [second] = offersIn(first?.output ?? '');

    expect(second?.output.match(/^ +producer = createProducer\(\)/gm)).toHaveLength(2);
    expect(messagesOf(second?.output ?? '', 'orders.js')).toEqual([]);
  });

  it('is replaced by a partial suggestion where the handler has swallowed the error', () => {
    expect(offersIn(publishing(CONNECTED, { end: '' })).map(({ desc }) => desc)).toEqual([
      `${REPLACE} Check that every caller handles the rejection.`,
    ]);
  });

  it.each([
    ['it has a listener', publishing(`${CONNECTED}\nproducer.on('producer.connect', console.info);`)],
    [
      'another variable holds it',
      publishing(`${CONNECTED}\nconst brokenProducer = producer;\nexport const leak = () => brokenProducer;`),
    ],
    ['it is exported', publishing(`export ${CONNECTED}`)],
    ['other code holds it', publishing(`${CONNECTED}\nexport const health = { producer };`)],
    [
      'other code sends with it',
      publishing(`${CONNECTED}\nexport const audit = (record) => producer.send(record);`),
    ],
    [
      'another call can begin before the handler runs',
      publishing(CONNECTED, { after: '\n    await record.done();' }),
    ],
    [
      'the handler also gets the errors of the begin',
      publishing(CONNECTED).replace(
        'const tx = await producer.transaction();\n  try {',
        'let tx;\n  try {\n    tx = await producer.transaction();',
      ),
    ],
  ])('is left alone, and the suggestion says so, if %s', (_, code) => {
    const offers = offersIn(code);

    expect(offers.map(({ desc }) => desc)).toEqual([expect.stringContaining(NOT_REPLACED)]);
    expect(offers[0]?.output).not.toContain('createProducer');
  });
});

it('replaces a producer in a field, by a suggestion beside the autofix', () => {
  const service = (field: string, factory: string, handler: string): string => `${HEAD}export class Orders {
  private ${field};

  async start() {
    await this.producer.connect();
  }

  ${factory}/** Writes one record. */
  async publish(record: Parameters<typeof this.producer.send>[0]) {
    const tx = await this.producer.transaction();
    try {
      await tx.send(record);
      await tx.commit();
    } catch (error) {
      ${handler}
      throw error;
    }
  }
}`;
  const code = service(`readonly producer = ${CREATE}`, '', 'await tx.abort();');
  const output = service(
    'producer = this.createProducer()',
    `private createProducer() {\n    return ${CREATE};\n  }\n\n  `,
    `if (tx.isActive()) {
        await tx.abort()${guard('abort', 'transaction', ': unknown')};
      }
      const brokenProducer = this.producer;
      this.producer = this.createProducer();
      await this.producer.connect()${guard('connect', 'new producer', ': unknown')};
      await brokenProducer.disconnect()${guard('disconnect', 'old producer', ': unknown')};`,
  );

  expect(offersIn(code, 'orders.ts')).toEqual([{ desc: REPLACE, output }]);
  expect(messagesOf(code, 'orders.ts')).toMatchObject([
    { fix: {}, suggestions: [{ messageId: 'replaceProducer' }] },
  ]);
  expect(messagesOf(output, 'orders.ts')).toEqual([]);
});

describe('a consumer', () => {
  const consuming = (after: string, handler: string): string => `${HEAD}${CONNECTED}
await kafka.consumer({ groupId: 'g' }).run({
  autoCommit: false,
  async eachMessage({ topic, partition, message, heartbeat }) {
    const partitions = [{ partition, offset: String(BigInt(message.offset) + 1n) }];
    const tx = await producer.transaction();
    try {
      await tx.send({ topic: 'out', messages: [message] });
      await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic, partitions }] });
      await tx.commit();${after}
    } catch (error) {
      ${handler}
    }
  },
});`;
  const RETHROWS = 'await tx.abort();\n      throw error;';

  it.each([
    'await notify(message);',
    'notify(message);',
    'await heartbeat();',
    'await (hooks.done ?? (() => {}))(message);',
  ])('is only offered an exit where an error after the commit would deliver the record again: %s', (work) => {
    const code = consuming(` ${work}`, RETHROWS);
    const output = consuming(
      ` ${work}`,
      `if (tx.isActive()) {
        await tx.abort()${guard('abort', 'transaction')};
      }
      console.error(error);
      process.exit(1);`,
    );

    expect(messagesOf(code, 'orders.js').filter(({ fix }) => fix)).toEqual([]);
    expect(offersIn(code)).toEqual([
      {
        desc: 'Abort only if `tx.isActive()`, and exit, so that the consumer restarts from the committed offsets. Check that a supervisor restarts the process.',
        output,
      },
    ]);
    expect(messagesOf(output, 'orders.js')).toEqual([]);
  });

  it('gets the autofix where nothing can fail after the commit', () => {
    expect(
      messagesOf(consuming(' console.info(topic);', RETHROWS), 'orders.js').filter(({ fix }) => fix),
    ).toHaveLength(1);
  });

  it('is never offered a new producer', () => {
    const reports = messagesOf(consuming('', RETHROWS), 'orders.js');

    expect(reports.flatMap(({ suggestions = [] }) => suggestions.map(({ messageId }) => messageId))).toEqual([
      'exit',
    ]);
  });
});

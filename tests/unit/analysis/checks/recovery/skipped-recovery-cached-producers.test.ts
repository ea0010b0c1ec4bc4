import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const FENCED = "error.type === 'INVALID_PRODUCER_EPOCH'";
const CLOSE = 'await current.disconnect();';

describe('a cached producer', () => {
  const publisher = (get: string) => (inHandler: string) => `${KAFKAJS}
const open = async () => { const made = make(); await made.connect(); return made; };
export class Publisher {
  cached;
  isStale = true;
  byKey = new Map();
  async publish(messages, key) {
    ${get}
    try {
      ${transaction(undefined, 'current')}
    } catch (error) { ${HERE}
      ${inHandler}
      throw error;
    }
  }
}`;
  const field = publisher('const current = (this.cached ??= await open());');
  const promise = publisher('const current = await (this.cached ??= open());');
  const map = publisher(
    'if (!this.byKey.has(key)) this.byKey.set(key, await open()); const current = this.byKey.get(key);',
  );
  const flag = publisher(
    'if (this.isStale) { this.cached = await open(); this.isStale = false; } const current = this.cached;',
  );
  const CLEAR = 'this.cached = undefined;';

  itTellsApart('require-application-recoverable-path', [
    twins(
      'one that is closed, then cleared if fenced',
      field,
      `${CLOSE} if (${FENCED}) ${CLEAR}`,
      CLOSE + CLEAR,
    ),
    twins(
      'an entry of a map',
      (test) => map(`${CLOSE} ${test} this.byKey.delete(key);`),
      `if (${FENCED})`,
      '',
    ),
    twins('a flag that is assigned a test', (value) => flag(`this.isStale = ${value};`), FENCED, 'true'),
    twins(
      'a flag after a close',
      (test) => flag(`${CLOSE} ${test} this.isStale = true;`),
      `if (${FENCED})`,
      '',
    ),
    twins(
      'no exit for the other errors',
      (other) => field(`${CLOSE} if (${FENCED}) ${CLEAR} ${other}`),
      '',
      'else process.exitCode = 1;',
    ),
  ]);

  // The `connect()` is outside the `try`, so its rejected promise stays cached in both programs.
  itTellsApart(
    'require-application-recoverable-path',
    [
      twins(
        'a promise that is cleared if fenced',
        promise,
        `if (${FENCED}) ${CLEAR} ${CLOSE}`,
        CLEAR + CLOSE,
      ),
    ],
    ['no-blocked-publisher'],
  );

  it.each([
    ['the same result on both paths', '} return 500;', 'require-application-recoverable-path'],
    ['another result on each path', 'return 503; } return 500;', 'require-application-recoverable-path'],
    ['a throw on both paths', '}', 'require-application-recoverable-path'],
    ['a throw on one path', 'return false; }', 'no-defunct-producer-reuse'],
  ])('is reported if it is closed, and cleared only if fenced, with %s', (_, ending, rule) => {
    const reports = lint(field(`${CLOSE} if (${FENCED}) { ${CLEAR} ${ending}`), 'program.ts');

    expect(reports.map((report) => report.rule)).toEqual([rule]);
  });

  it('reports the handler, and not the caller that gets its error as a value', () => {
    const project = new TestProject({
      'publisher.js': field(`if (${FENCED}) ${CLEAR} return { error };`),
      'route.js': `import { Publisher } from './publisher.js';
const publisher = new Publisher();
export async function POST(body) { return new Response(null, { status: (await publisher.publish(body))?.error ? 503 : 200 }); }`,
    });

    expect(project.lint('publisher.js')).toEqual(['require-application-recoverable-path']);
    expect(project.lint('route.js')).toEqual([]);
  });
});

it.each([
  ["error.name === 'KafkaJSProtocolError'", ['require-application-recoverable-path']],
  ["error.name !== 'KafkaJSProtocolError'", []],
])('knows that a closed producer raises no protocol error: %s', (test, rules) => {
  const code = `${KAFKAJS} let cached;
export async function handler(messages) {
  if (!cached) { cached = make(); await cached.connect(); }
  const producer = cached;
  try { ${transaction()} return { status: 202 }; }
  catch (error) { if (${test}) cached = undefined; await producer.disconnect(); return { status: 503 }; }
}`;

  expect(lint(code, 'handler.js').map(({ rule }) => rule)).toEqual(rules);
});

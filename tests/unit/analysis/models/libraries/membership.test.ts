/* Details of the models that are compared with the installed packages. */
import * as cockatiel from 'cockatiel';
import * as rxjs from 'rxjs';
import { describe, expect, it } from 'vitest';
import { javaTransaction, mainRulesIn, RESEND, SWALLOWED } from '../../../../harness/main-rules.js';
import { TestProject } from '../../../../harness/linted-project.js';
import { KAFKAJS, transaction } from '../../../../harness/twins.js';
import { loadModel } from './load-model.js';

type Exported = (...args: unknown[]) => unknown;

async function exportOf(specifier: string, name: string): Promise<Exported> {
  const module = (await import(specifier)) as Record<string, Exported | undefined>;
  const found = module[name] ?? (module['default'] as unknown as typeof module)[name];
  if (!found) throw new Error(`${specifier} has no ${name}`);
  return found;
}

describe("lodash's includes", () => {
  const { includes } = loadModel('lodash') as { includes: Exported };

  it.each([
    ['lodash', 'includes'],
    ['lodash/lodash.js', 'includes'],
    ['lodash/includes', 'default'],
    ['lodash/includes.js', 'default'],
    ['lodash-es', 'includes'],
    ['lodash-es/includes', 'default'],
    ['lodash-es/includes.js', 'default'],
  ])('is modelled if it comes from %s', async (specifier, name) => {
    const real = await exportOf(specifier, name);
    const handler = "if (listed(['ProducerFencedException'], e.name)) throw e;";

    for (const collection of [['a'], ['b'], { key: 'a' }, 'bar', undefined]) {
      expect(includes(collection, 'a')).toBe(real(collection, 'a'));
    }
    expect(
      mainRulesIn(`import { ${name} as listed } from '${specifier}'; ${javaTransaction(handler)}`),
    ).toEqual([SWALLOWED]);
  });

  it('is unknown code if it comes from lodash/fp, which takes its arguments in reverse', async () => {
    const handler = "if (listed('ProducerFencedException', [e.name])) throw e;";

    expect((await exportOf('lodash/fp/includes.js', 'default'))('a', ['a', 'b'])).toBe(true);
    expect(mainRulesIn(`import listed from 'lodash/fp/includes.js'; ${javaTransaction(handler)}`)).toEqual(
      [],
    );
  });
});

it.each([
  ...['merge', 'mergeWith', 'assign', 'assignWith', 'assignIn', 'extend', 'defaults'].map((name) => [
    'lodash',
    name,
  ]),
  ['lodash-es/merge.js', 'default'],
  ['underscore', 'extend'],
  ['underscore', 'defaults'],
  ['es-toolkit', 'merge'],
  ['es-toolkit', 'toMerged'],
  ['es-toolkit/compat', 'assign'],
])("%s's %s overrides a default if the real function does", async (specifier = '', name = '') => {
  const config = { isRetried: false };
  (await exportOf(specifier, name))(config, { isRetried: true });
  const code = `import { ${name} as combine } from '${specifier}';
    const config = { isRetried: false }; combine(config, JSON.parse(process.env.OPTIONS));
    ${javaTransaction('if (!config.isRetried) throw e; await producer.send(record);')}`;

  expect(mainRulesIn(code).includes(RESEND)).toBe(config.isRetried);
});

const sending = (imports: string, send: string): string => `${KAFKAJS} ${imports}
  export async function publish(record) {
    const producer = make();
    try { await producer.connect(); ${transaction(`await ${send};`)} } finally { await producer.disconnect(); }
  }`;

describe("rxjs's timeout", () => {
  const model = loadModel('rxjs', {
    EMPTY: rxjs.EMPTY,
    choose: () => true,
    giveUp: () => undefined,
  }) as typeof rxjs;
  const late = () => new Promise((resolve) => setTimeout(resolve, 30));

  it.each([{}, { meta: 'orders' }])('describes the timeout as the package does, with %j', async (options) => {
    const infoFrom = async ({ defer, lastValueFrom, of, timeout }: typeof rxjs): Promise<unknown[]> => [
      await lastValueFrom(defer(late).pipe(timeout({ ...options, each: 1, with: (info) => of(info) }))),
      await lastValueFrom(defer(late).pipe(timeout({ ...options, each: 1 }))).catch(
        (error: unknown) => (error as rxjs.TimeoutError).info,
      ),
    ];

    expect(await infoFrom(model)).toEqual(await infoFrom(rxjs));
  });

  it('follows a `with` that reads its argument', () => {
    const send =
      'lastValueFrom(defer(() => tx.send(record)).pipe(timeout({ each: 9, with: ({ seen }) => tx.send(record) })))';

    expect(mainRulesIn(sending("import { defer, lastValueFrom, timeout } from 'rxjs';", send))).toEqual([
      RESEND,
    ]);
  });
});

describe("a class that calls one of cockatiel's policies", () => {
  const IMPORT = "import { bulkhead, handleAll, retry } from 'cockatiel';";
  const POLICIES = {
    'retry(handleAll, { maxAttempts: 2 })': cockatiel.retry(cockatiel.handleAll, { maxAttempts: 2 }),
    'bulkhead(2)': cockatiel.bulkhead(2),
  };

  describe.each(Object.entries(POLICIES))('%s', (source, policy) => {
    it.each([
      [
        'a field',
        `${IMPORT} export class Guard { p = ${source}; run(task) { return this.p.execute(task); } }`,
      ],
      [
        'a private field, from a method that is called `execute` too',
        `${IMPORT} export class Guard { #p = ${source}; run(task) { return this.execute(task); } execute(task) { return this.#p.execute(task); } }`,
      ],
      [
        'a constant',
        `${IMPORT} const p = ${source}; export class Guard { run(task) { return p.execute(task); } }`,
      ],
      [
        'another file',
        "import { p } from './p'; export class Guard { run(task) { return p.execute(task); } }",
      ],
      [
        'an argument',
        'export class Guard { constructor(private given) {} run(task) { return this.given.execute(task); } }',
      ],
    ])('resends if the real policy retries, and it is in %s', async (place, guard) => {
      let calls = 0;
      await policy.execute(() => Promise.reject(new Error(String(++calls)))).catch(() => undefined);
      const argument = place === 'an argument' ? source : '';
      const imports = `${IMPORT} import { Guard } from './guard'; const guard = new Guard(${argument});`;
      const files = {
        'p.ts': `${IMPORT} export const p = ${source};`,
        'guard.ts': guard,
        'a.ts': sending(imports, 'guard.run(() => tx.send(record))'),
      };

      expect(new TestProject(files).lint('a.ts')).toEqual(calls > 1 ? [RESEND] : []);
    });
  });
});

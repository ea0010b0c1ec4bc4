import * as cockatiel from 'cockatiel';
import { describe, expect, it } from 'vitest';
import { ATOMICALLY, KAFKA_MODULE, TestProject } from '../../../../harness/linted-project.ts';
import { RESEND } from '../../../../harness/main-rules.ts';
import { projectRulesIn } from '../../../../harness/reports.ts';
import { sending } from './real-package.ts';

it("a policy of cockatiel does not fail before it calls its function, whatever its caller's handlers", () => {
  const text = `${KAFKA_MODULE} import { timeout } from 'cockatiel';
    ${ATOMICALLY.replace('tx.commit()', 'timeout(500).execute(() => tx.commit())')}
    export async function place(record) { try { await atomically((tx) => tx.send(record)); } finally { console.log('done'); } }`;

  expect(projectRulesIn(text)).toEqual([]);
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

import { describe, expect, it } from 'vitest';
import { KAFKA_MODULE, MISTAKE, TestProject } from '../../../../harness/linted-project.ts';

/** The abort may follow the commit, which is a mistake unless `shutdown()` ends the process. */
const rulesWith = (lifecycle: string, member: string): string[] =>
  new TestProject({
    'lifecycle.ts': lifecycle,
    'index.ts': "export * from './lifecycle';",
    'worker.ts': `${KAFKA_MODULE}
      import { Lifecycle } from './index';
      export class Worker {
        ${member}
        async publish(record) {
          const tx = await producer.transaction();
          try {
            await tx.send(record);
            await tx.commit();
          } catch (error) {
            await tx.abort().catch(console.error);
            this.lifecycle.shutdown(error);
          }
        }
      }`,
  }).lint('worker.ts');

const INJECTED = 'constructor(private readonly lifecycle: Lifecycle) {}';
const withBody = (body: string): string => `export class Lifecycle { shutdown(error) { ${body} } }`;

describe('an exit through an object of another file', () => {
  it.each([
    ['an injected class', withBody('process.exit(1);'), INJECTED],
    ['an injected interface', 'export interface Lifecycle { shutdown(error: unknown): never }', INJECTED],
    ['an object that the file creates', withBody('process.exit(1);'), 'lifecycle = new Lifecycle();'],
  ])('is seen in %s', (_, lifecycle, member) => {
    expect(rulesWith(lifecycle, member)).toEqual([]);
  });

  it('is not assumed because another function of that file exits', () => {
    const lifecycle = `${withBody('throw error;')} export const quit = () => process.exit(0);`;

    expect(rulesWith(lifecycle, INJECTED)).toEqual(MISTAKE);
  });
});

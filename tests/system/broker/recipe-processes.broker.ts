// The printed recipes as processes of their own, with the clients' default settings: their imports must load,
// and they must end by themselves.

import { describe, expect, it } from 'vitest';
import type { RecipeName } from '../../../src/cli/recipes.ts';
import { CLIENTS } from './clients/index.ts';
import { printedRecipe } from './correct-programs.ts';
import { startProcess, superviseProcess } from './harness/process.ts';
import { Scenario } from './harness/scenario.ts';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';
import { waitUntil } from '../../harness/wait.ts';

// A stall of the machine can fail a good call.
describe.concurrent.each(CLIENTS)('a process with $name', { retry: 2 }, (client) => {
  /** Runs a recipe followed by `main`, and returns the exit code with what the process has logged. */
  async function ending(
    scenario: Scenario,
    [name, form, main]: readonly [RecipeName, 'js' | 'cjs', string],
    meanwhile?: () => Promise<void>,
  ): Promise<{ code: number | null; log: string }> {
    const code = await printedRecipe(client, name, form);
    const file = form === 'js' ? 'main.mjs' : 'main.cjs';
    const child = startProcess(await scenario.startApplication(), file, { [file]: `${code}\n${main}` });
    await Promise.race([meanwhile?.(), child.closed]);
    return { code: await child.exitCode(), log: child.log() };
  }

  it.for([
    ['publisher', 'js'],
    ['retry', 'cjs'],
  ] as const)('publishes with the %s recipe as %s, and ends after close()', ([name, form]) =>
    Scenario.run({}, async (scenario) => {
      const main = `publish([{ value: 'a' }, { value: 'b' }]).then(close);`;
      const { code, log } = await ending(scenario, [name, form, main]);

      expect(code, log).toBe(0);
      expect(await scenario.delivered()).toEqual(['a', 'b']);
    }),
  );

  it('finishes and marks its batch when the outbox recipe gets SIGTERM', () =>
    Scenario.run({}, async (scenario) => {
      const main = `relay({
        async pending() {
          process.kill(process.pid, 'SIGTERM');
          return ['a', 'b'].map((value, id) => ({ id, topic: 'orders', value }));
        },
        markSent: async (rows) => console.error('marked', rows.length),
      });`;
      const { code, log } = await ending(scenario, ['outbox', 'cjs', main]);

      expect(code, log).toBe(0);
      expect(log).toContain('marked 2');
      expect(await scenario.delivered()).toEqual(['a', 'b']);
    }));

  // Platformatic's default `retryDelay` would add a second to most transactions.
  it.runIf(client.profile === 'platformatic')('commits a backlog without a pause after each record', () =>
    Scenario.run({ output: 'payments' }, async (scenario) => {
      const commitTimes: number[] = [];
      scenario.intercept = (api) => {
        if (api === 'EndTxn') commitTimes.push(performance.now());
        return undefined;
      };
      await scenario.cluster.write(scenario.name('orders'), Array<string>(12).fill('a'));
      const code = `${await printedRecipe(client, 'consumer', 'js')}\nrun();`;
      startProcess(await scenario.startApplication(), 'main.mjs', { 'main.mjs': code });
      await waitUntil('the backlog is committed', () => commitTimes.length >= 12);
      const gaps = commitTimes.slice(1).map((time, index) => time - (commitTimes[index] as number));

      expect(gaps.filter((gap) => gap >= 1000).length).toBeLessThan(4);
    }),
  );

  // The join waits until the dead member's session has expired, and must not time out before that.
  it.runIf(IS_EXHAUSTIVE)('resumes at the first restart after a kill of the consumer recipe', () =>
    Scenario.run({ output: 'payments' }, async (scenario) => {
      const { cluster } = scenario;
      const [input, group] = [scenario.name('orders'), scenario.name('payments')];
      const files = { 'main.mjs': `${await printedRecipe(client, 'consumer', 'js')}\nrun();` };
      await cluster.write(input, ['a']);
      const killed = startProcess(await scenario.startApplication(), 'main.mjs', files);
      await waitUntil('a is committed', async () => (await cluster.committedOffset(group, input)) === 1);
      killed.kill('SIGKILL');
      await cluster.write(input, ['b']);
      const restarted = superviseProcess(await scenario.startApplication(), 'main.mjs', files);
      await waitUntil('b is committed', async () => (await cluster.committedOffset(group, input)) === 2);

      expect(restarted.exitCodes, restarted.log()).toEqual([]);
      expect(await scenario.delivered()).toEqual(['a', 'b']);
    }),
  );

  it('consumes with the consumer recipe, and exits with 1 when it is fenced', () =>
    Scenario.run({ output: 'payments' }, async (scenario) => {
      const { cluster } = scenario;
      const [input, group] = [scenario.name('orders'), scenario.name('payments')];
      await cluster.write(input, ['a']);
      const { code, log } = await ending(scenario, ['consumer', 'js', 'run();'], async () => {
        await waitUntil('a is committed', async () => (await cluster.committedOffset(group, input)) === 1);
        await cluster.fence(scenario.name('payments-0'));
        await cluster.write(input, ['b']);
      });

      expect(code, log).toBe(1);
      expect(await scenario.delivered(), log).toEqual(['a']);
    }));
});

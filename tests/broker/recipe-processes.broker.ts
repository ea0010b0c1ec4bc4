// The printed recipes as processes of their own, with the clients' default settings: their imports must load,
// and they must end by themselves.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { moduleFormsOf } from '../../scripts/build/module-forms.js';
import type { RecipeName } from '../../src/cli/recipes.js';
import { CLIENT_PACKAGES, CLIENTS } from './clients/index.js';
import { recipeFor } from './correct-programs.js';
import { withScenarioNames } from './harness/program.js';
import { Scenario } from './harness/scenario.js';
import { waitUntil } from './harness/wait.js';

// A stall of the machine can fail a good call.
describe.concurrent.each(CLIENTS)('a process with $name', { retry: 2 }, (client) => {
  /** Runs a recipe followed by `main`, and returns the exit code with what the process has logged. */
  async function ending(
    scenario: Scenario,
    [name, form, main]: readonly [RecipeName, 'js' | 'cjs', string],
    meanwhile?: () => Promise<void>,
  ): Promise<{ code: number | null; log: string }> {
    const specifier = client.name.startsWith('Confluent')
      ? '@confluentinc/kafka-javascript'
      : client.specifier;
    const code = (await moduleFormsOf(recipeFor(client, name).code))[form].replace(
      client.specifier,
      specifier,
    );
    const folder = mkdtempSync(path.join(tmpdir(), 'recipe-'));
    const file = path.join(folder, form === 'js' ? 'main.mjs' : 'main.cjs');
    symlinkSync(CLIENT_PACKAGES, path.join(folder, 'node_modules'));
    writeFileSync(file, withScenarioNames(`${code}\n${main}`, await scenario.startApplication()));
    const child = spawn(process.execPath, [file], {
      env: { ...process.env, POD_NAME: '0' },
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    const closed = once(child, 'close');
    let log = '';
    child.stderr.on('data', (chunk: Buffer) => (log += chunk.toString()));
    try {
      await Promise.race([meanwhile?.(), closed]);
      await waitUntil('the process ends', () =>
        Promise.resolve(child.exitCode !== null || child.signalCode !== null),
      );
      return { code: child.exitCode, log };
    } finally {
      child.kill('SIGKILL');
      rmSync(folder, { recursive: true });
    }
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

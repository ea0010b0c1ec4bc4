// Runs the recipes and the runner's example programs on the fakes with the errors of the profiles, including
// those that a broker cannot be made to return. Without PROVE=all, a client's programs take turns with the
// errors. tests/system/broker runs the same programs on a real broker.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { recipeSource } from '../../../scripts/build/recipe-source.ts';
import { CLIENT_RECIPE_NAMES } from '../../../src/cli/recipes.ts';
import { profileOf } from '../../../src/clients/index.ts';
import { sampleOf } from '../../harness/thoroughness.ts';
import { fakes } from '../../harness/oracle/fakes/index.ts';
import { isPropagated, violationsOf, type Invariant } from '../../harness/oracle/invariants.ts';
import { compiledProgram } from '../../harness/oracle/program.ts';
import { run, type Driver } from '../../harness/oracle/run.ts';
import type { Fault, Trace } from '../../harness/oracle/trace.ts';
import { blocksUnder } from '../../harness/manual/rule-documents.ts';
import { RUNNER_SPECIFIER, runnerExports, type RunnerClient } from '../../harness/runner/runners.ts';

/**
 * Invariants about one call of a function. A pipeline works on after `run` has returned, and may send again
 * after a commit in doubt once the committed offset shows that the commit failed. tests/system/broker checks
 * that this duplicates nothing.
 */
const OF_CALLS: readonly Invariant[] = ['not-awaited', 'left-open', 'sent-after-commit'];

const CALL_RUN = 'export const main = run;';
const CALL_PUBLISH = `export const main = () => publish([{ key: 'key', value: 'an order' }]);`;
const callWith = (value: string): string => `export const main = () => publish('key', ${value});`;
const CALL_NEST = `
import { ClientKafka as NestClient } from '@nestjs/microservices';
export async function main() {
  const orders = new Orders(new NestClient({ producerOnlyMode: true }));
  await orders.onModuleInit();
  await orders.publish('key', 'an order');
}`;

const RUNNER_PAGE = readFileSync(path.join(import.meta.dirname, '../../../docs/runner.md'), 'utf8');

/**
 * For each client: its name in the headings of the runner's page, and the code that calls its publisher
 * there.
 */
const CLIENTS: readonly [RunnerClient, string, string][] = [
  ['kafkajs', 'kafkajs', CALL_PUBLISH],
  ['confluent', 'Confluent', CALL_PUBLISH],
  ['rdkafka', 'node-rdkafka', callWith(`Buffer.from('an order')`)],
  ['platformatic', 'Platformatic', callWith(`'an order'`)],
];

/** The name of each program, its code, and the code that calls it. */
function programsOf(
  client: RunnerClient,
  label: string,
  publish: string,
): (readonly [string, string, string])[] {
  const ofRunner = (heading: string, caller: string) =>
    [heading, blocksUnder(RUNNER_PAGE, heading)[0]?.code ?? '', caller] as const;
  return [
    ...CLIENT_RECIPE_NAMES.map(
      (name) =>
        [
          `recipe ${name}`,
          recipeSource(client, name),
          name === 'consumer' ? CALL_RUN : CALL_PUBLISH,
        ] as const,
    ),
    ofRunner(`Publishing with ${label}`, publish),
    ofRunner(`Consuming with ${label}`, CALL_RUN),
    ...(client === 'kafkajs' ? [ofRunner('NestJS', CALL_NEST)] : []),
  ];
}

const require = createRequire(import.meta.url);

const decorator = () => () => undefined;

const driverFor = (client: RunnerClient): Driver => ({
  moduleOf: (specifier, { clock }) => {
    if (specifier === RUNNER_SPECIFIER) return runnerExports(client);
    if (specifier === 'node:timers/promises') {
      return { setTimeout: (delay: number) => new Promise<void>((resolve) => clock.after(delay, resolve)) };
    }
    if (specifier === '@nestjs/common') {
      return { Inject: decorator, Injectable: decorator, Module: decorator };
    }
    return specifier.startsWith('node:') ? (require(specifier) as unknown) : undefined;
  },
  drive: (exports, running) => {
    running.call('main', exports['main'] as () => unknown);
  },
});

const consumed = [{ topic: 'orders', partition: 0, offset: 41, key: 'key', value: 'an order' }];

const hasCommitted = ({ events }: Trace): boolean =>
  events.some(({ operation, outcome }) => operation === 'commit' && outcome === 'ok');

describe.each(CLIENTS)('%s', (client, label, publish) => {
  const faultsOf = (operation: Fault['operation']): Fault[] =>
    profileOf(client)
      .variantsOf(operation, client === 'rdkafka' && operation === 'send' ? 'sync' : 'promise')
      // A client that is closed stays closed, whereas these faults pass.
      .filter(({ layers: [{ fields }] }) => fields['closed'] !== true)
      .map((variant) => ({ operation, occurrence: 1, repeats: 'once', variant }));

  const programs = programsOf(client, label, publish);

  describe.each(programs)('%s', (_name, code, caller) => {
    const turn = programs.findIndex(([, other]) => other === code);
    const isPipeline = caller === CALL_RUN;
    const program = compiledProgram('guide.ts', `${code}\n${caller}`);
    const runWith = (...faults: Fault[]) =>
      run(program, fakes, { driver: driverFor(client), faults, consumed });

    async function expectHandled(...faults: Fault[]): Promise<void> {
      const trace = await runWith(...faults);
      const failed = trace.events.find(({ outcome }) => outcome === 'failed');
      const broken = violationsOf(trace).flatMap(({ invariant, isMinor }) => (isMinor ? [] : invariant));
      const name = faults.map(({ variant }) => variant.row).join(', ');

      expect(failed, name).toBeDefined();
      expect(
        broken.filter((invariant) => !isPipeline || !OF_CALLS.includes(invariant)),
        name,
      ).toEqual([]);
      expect(hasCommitted(trace) || trace.exit?.code === 1 || isPropagated(trace, failed?.error), name).toBe(
        true,
      );
    }

    it('commits', async () => {
      expect(hasCommitted(await runWith())).toBe(true);
    });

    const operations = [
      'begin',
      'send',
      'commit',
      ...(isPipeline ? (['sendOffsets'] as const) : []),
    ] as const;

    it.each(operations)('commits or reports the error, whatever %s raises', async (operation) => {
      for (const fault of sampleOf(faultsOf(operation), 3, turn)) await expectHandled(fault);
    });

    it('reports the error of the send, whatever the abort raises', async () => {
      const send = faultsOf('send').filter(({ variant }) => variant.row === 'RecordTooLargeException');
      for (const fault of sampleOf(faultsOf('abort'), 3, turn)) {
        await expectHandled(...send.slice(0, 1), fault);
      }
    });
  });
});

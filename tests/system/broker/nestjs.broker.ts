// Starts the NestJS example of docs/runner.md with Nest's own injector. correct-programs.broker.ts runs its
// service under each fault.

import type { Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { expect, it } from 'vitest';
import { kafkajsClient } from './clients/kafkajs.ts';
import { runnerProgramsFor } from './correct-programs.ts';
import { loadProgram } from './harness/program.ts';
import { Scenario } from './harness/scenario.ts';

interface Orders {
  publish(key: string, value: string): Promise<void>;
}

// A stall of the machine can fail a good call.
it.for(runnerProgramsFor(kafkajsClient, 'NestJS'))(
  'the NestJS example starts, publishes and shuts down',
  { retry: 2 },
  (program) =>
    Scenario.run({}, async (scenario) => {
      const exports = await loadProgram(await scenario.startApplication(), kafkajsClient, program);
      // NestJS declares its options as a class.
      // eslint-disable-next-line @typescript-eslint/no-unsafe-class-instance-assignment
      const app = await NestFactory.createApplicationContext(exports['OrdersModule'] as Type, {
        logger: false,
        abortOnError: false,
      });
      const orders = app.get(exports['Orders'] as Type<Orders>);
      await orders.publish('key', 'a').finally(() => app.close());

      await expect(orders.publish('key', 'late')).rejects.toThrow('closed');
      expect(await scenario.delivered()).toEqual(['a']);
    }),
);

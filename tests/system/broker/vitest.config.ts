import path from 'node:path';
import { defineConfig } from 'vitest/config';
import { shared } from '../../../vitest.config.ts';

const isExtra = process.env['KAFKA_TEST_CLIENTS'] === 'extra';

export default defineConfig({
  test: {
    ...shared,
    root: path.join(import.meta.dirname, '../../..'),
    include: ['tests/system/broker/*.broker.ts'],
    exclude: isExtra
      ? ['tests/system/broker/{kafkajs-settings,recovery-examples}.broker.ts']
      : ['tests/system/broker/{confluent-releases,kept-after-abort,repeated-commit}.broker.ts'],
    // Each librdkafka client keeps the metadata of all topics, of which a full run creates thousands.
    execArgv: [...shared.execArgv, ...(isExtra ? ['--max-old-space-size=8192'] : [])],
    // A last resort: the tests give up by themselves when nothing progresses.
    testTimeout: 1_800_000,
    hookTimeout: 1_800_000,
    // The tests mostly wait for time-outs. Those of a restart all have to run at once.
    maxWorkers: 3,
    // Each librdkafka client runs several threads.
    maxConcurrency: isExtra ? 26 : 40,
  },
});

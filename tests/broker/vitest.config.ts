import path from 'node:path';
import { defineConfig } from 'vitest/config';
import { shared } from '../../vitest.config.js';

export default defineConfig({
  test: {
    ...shared,
    root: path.join(import.meta.dirname, '../..'),
    include: ['tests/broker/*.broker.ts'],
    testTimeout: 400_000,
    hookTimeout: 400_000,
    // The tests mostly wait for time-outs. Those of a restart all have to run at once.
    maxWorkers: 3,
    // Each librdkafka client runs several threads.
    maxConcurrency: process.env['KAFKA_TEST_CLIENTS'] === 'extra' ? 24 : 40,
  },
});

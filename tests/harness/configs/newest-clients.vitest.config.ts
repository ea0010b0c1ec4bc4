// For scripts/testing/test-newest-clients.ts.
import path from 'node:path';
import { defineConfig } from 'vitest/config';
import { shared } from '../../../vitest.config.ts';

export default defineConfig({
  test: {
    ...shared,
    root: path.join(import.meta.dirname, '../../..'),
    include: ['.cache/newest-clients/tests/unit/clients/*.test.ts'],
    // It lints programs, and needs no installed client.
    exclude: ['**/forks.test.ts'],
  },
});

import { defineConfig } from 'vitest/config';

// Stryker runs tests in worker threads, which reject the V8 flags of the main configuration.
export default defineConfig({
  test: {
    include: ['tests/unit/{rules,analysis/checks}/**/*.test.ts', 'tests/corpus/integration/programs.test.ts'],
    isolate: false,
    testTimeout: 180_000,
  },
});

import { describe, expect, it } from 'vitest';
import { mockClusterMissing } from './mock-cluster.js';

/** Declares tests that need a mock cluster. Without librdkafka they fail with a message that says what to install. */
export function describeOnMockCluster(name: string, body: () => void): void {
  const missing = mockClusterMissing();
  if (missing === undefined) {
    describe(name, body);
    return;
  }
  describe(name, () => {
    it('finds librdkafka', () => {
      expect.fail(missing);
    });
  });
}

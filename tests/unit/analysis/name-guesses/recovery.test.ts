import { describe, expect, it } from 'vitest';
import { looksLikeProducerRecovery } from '../../../../src/analysis/name-guesses/recovery.js';

describe('an unknown method of the producer or of its holder', () => {
  it.each([
    'resetTransaction',
    'reconnect',
    'recreateProducer',
    'restart',
    'rollback',
    'rollBack',
    'cleanup',
    'close',
    'ensureConnected',
    'newProducer',
    'logAndReconnect',
    'abortAndLog',
  ])('may recover if it is called %s', (name) => {
    expect(looksLikeProducerRecovery(name)).toBe(true);
  });

  it.each([
    'markFailed',
    'recordFailure',
    'recordAbort',
    'track',
    'notify',
    'sleep',
    'resetBackoff',
    'stopTimer',
    'isConnected',
  ])('does not recover if it is called %s', (name) => {
    expect(looksLikeProducerRecovery(name)).toBe(false);
  });
});

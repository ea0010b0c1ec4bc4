import { describe, expect, it } from 'vitest';
import { looksLikeProducerRecovery } from '../../../../src/analysis/name-guesses/recovery.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../harness/twins.ts';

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

describe('a name with two verbs', () => {
  const calling = (call: string): string => `${KAFKAJS}
    import * as ops from '@acme/ops';
    const { killTimerAndSpan, shutdownTracing, shutdownTracingAndExit, killTimerThenRestartApp, analytics } = ops;
    const producer = make();
    export async function add(record) {
      try { ${transaction('await tx.send(record);')} }
      catch (error) { console.error(error); ${call}; } ${HERE}
    }`;

  itTellsApart('require-application-recoverable-path', [
    twins('that does not exit', calling, 'shutdownTracing()', 'shutdownTracingAndExit(1)'),
    twins('that ends other things', calling, 'killTimerAndSpan()', 'killTimerThenRestartApp()'),
    twins('on a monitor', calling, 'analytics.flushAndShutdown()', 'analytics.shutdownAndExit()'),
  ]);
});

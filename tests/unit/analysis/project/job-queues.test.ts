import { expect, it } from 'vitest';
import { mayHaveErrorHandler } from '../../../../src/analysis/project/scan.ts';

it.each([
  ["queue.on('global:failed', stop)", true],
  ["agenda.on('complete:orders', stop)", true],
  ["await once(worker, 'failed')", true],
  ['@OnQueueFailed() stop() {}', true],
  ['await job.waitUntilFinished(events)', true],
  ["import 'sqs-consumer'; consumer.on('error', stop)", true],
  ["socket.on('error', stop)", false],
  ["const status = 'failed'", false],
])("whether `%s` may handle a queue's failures is %s", (code, expected) => {
  expect(mayHaveErrorHandler(code)).toBe(expected);
});

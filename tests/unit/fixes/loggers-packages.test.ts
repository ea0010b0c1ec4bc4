/* An autofix deletes the log lines of each known logging package, and never the call of a monitor. */
import { expect, it } from 'vitest';
import { offersOf } from '../../harness/offered.ts';

// The commit's argument rules out a restart, so that the fix removes the resend.
const tierWith = (setUp: string, call: string): string | undefined =>
  offersOf(
    `${setUp}
async function publish(producer, record) {
  await producer.beginTransaction();
  try {
    await producer.send(record);
  } catch (error) {
    if (error.name !== 'TimeoutException') throw error;
    ${call};
    await producer.send(record);
  }
  await producer.commitTransaction(5000);
  ${call};
}`,
    'publish.js',
    /send-retry/,
  )[0]?.summary;

it.each([
  ["import log from 'loglevel';", "log.warn('again')"],
  ["import pino from 'pino'; const logger = pino();", "logger.warn('again')"],
  ["import debug from 'debug'; const log = debug('orders');", "log('again')"],
  ["const trace = require('debug')('orders');", "trace('again')"],
])('deletes a log line after `%s`', (setUp, call) => {
  expect(tierWith(setUp, call)).toBe('autofix');
});

it.each([
  ["import * as Sentry from '@sentry/node';", "Sentry.captureMessage('again')"],
  ["import Rollbar from 'rollbar'; const rollbar = new Rollbar();", "rollbar.warn('again')"],
  ["import debug from 'debug';", "debug.enable('orders')"],
])('gives only a suggestion after `%s`', (setUp, call) => {
  expect(tierWith(setUp, call)).toMatch(/^(?:unsafe|editor): /);
});

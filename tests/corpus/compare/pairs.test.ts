/* Scores `strict` on model-written services, each of which has a twin with one slip. */
import { cpSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { checked } from '../../harness/checked.ts';
import { project } from '../../harness/temporary-project.ts';

const FIXTURES = path.join(import.meta.dirname, '../fixtures/pairs');
const SERVICES = Object.keys(JSON.parse(readFileSync(path.join(FIXTURES, 'labels.json'), 'utf8')) as object);

const MISSED = new Set([
  'audit-collector',
  'catalog-cdc',
  'fx-converter',
  'log-redactor',
  'meter-amqp-bridge',
  'payout-worker',
  'renewal-scheduler',
  'roster-sync',
  'ticket-gateway',
  'webhook-receiver', // It gets the warning of `no-ignored-failure`.
]);
/** These are labelled correct, but their Platformatic producers lack `producerId: -1n`. */
const FALSELY_REPORTED = new Set([
  'renewal-scheduler',
  'scan-ingest',
  'signup-stream-relay',
  'webhook-receiver',
]);

/** Each error as `file rule`. A slip can move the lines, so those are left out. */
async function errorsIn(twin: 'correct' | 'faulty', service: string): Promise<string[]> {
  const root = project({});
  cpSync(path.join(FIXTURES, twin, service), root, { recursive: true });
  const { reports, errors } = await checked(root);
  expect(errors).toEqual([]);
  return reports.filter(({ severity }) => severity === 'error').map(({ file, rule }) => `${file} ${rule}`);
}

const countOf = (errors: readonly string[], error: string): number =>
  errors.filter((other) => other === error).length;

it.each(
  SERVICES.map((service) => ({
    service,
    slip: MISSED.has(service) ? 'missed' : 'found',
    correctTwin: FALSELY_REPORTED.has(service) ? 'reported' : 'accepted',
  })),
)('$service: the slip is $slip, and the correct twin is $correctTwin', async ({ service, ...expected }) => {
  const correct = await errorsIn('correct', service);
  const faulty = await errorsIn('faulty', service);
  const addsError = faulty.some((error) => countOf(faulty, error) > countOf(correct, error));

  expect({
    slip: addsError ? 'found' : 'missed',
    correctTwin: correct.length > 0 ? 'reported' : 'accepted',
  }).toEqual(expected);
});

it("gives today's figures of the measurements", () => {
  const page = readFileSync(new URL('../../../docs/development/measurements.md', import.meta.url), 'utf8');
  const todayIn = (row: string): string | undefined =>
    page
      .split('\n')
      .find((line) => line.startsWith(`| ${row}`))
      ?.split('|')
      .at(-2)
      ?.trim();
  const all = SERVICES.length;

  expect(todayIn(`Slips in ${all} pairs`)).toBe(`${all - MISSED.size} of ${all}`);
  expect(todayIn(`The correct services of the ${all} pairs`)).toBe(`${FALSELY_REPORTED.size} of ${all}`);
});

import { expect, it } from 'vitest';
import { mainSummaryOf } from '../../../harness/fixes/first-offer.ts';
import { offersOf } from '../../../harness/offered.ts';
import { storingWithLoop } from '../../../harness/programs/java-api.ts';

it.each([
  ['Not stored', /^autofix$/],
  ['Not stored after two attempts', /^editor: Remove the retry/],
])('is no autofix if a log line of the outer handler mentions the retry: %s', (line, summary) => {
  const retry = `await producer.send(record).catch((error) => {
      if (error.name !== 'TimeoutException') throw error;
      return producer.send(record);
    });`;

  expect(
    mainSummaryOf(storingWithLoop(retry).replace('await producer.close', `console.error('${line}'); $&`)),
  ).toMatch(summary);
});

it.each([
  ['Not sent', /Rethrow/],
  ['Not sent, continuing', /^none: A comment or log line says/],
])('adds no rethrow after a log line that says otherwise: %s', (line, summary) => {
  const code = storingWithLoop(
    `await producer.send(record).catch((error) => console.warn('${line}', error));`,
  );

  expect(offersOf(code, 'app.js', /failed-send/)[0]?.summary).toMatch(summary);
});

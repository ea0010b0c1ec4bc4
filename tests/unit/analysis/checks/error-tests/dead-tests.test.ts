/* A library's error callback also gets the errors that the library itself throws. */
import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

it.each([
  ['timeout(5000),', []],
  ['', ['no-dead-error-check']],
])("judges a test for rxjs's TimeoutError after `%s`", (operators, rules) => {
  const send = `await lastValueFrom(from(tx.send({ topic: 't', messages })).pipe(${operators}
    catchError((e) => { if (e.name === 'TimeoutError') throw new Error('504'); throw e; })));`;
  const code = `${KAFKAJS} import { catchError, from, lastValueFrom, timeout } from 'rxjs';
    export async function publish(messages) {
      const producer = make();
      try { await producer.connect(); ${transaction(send)} } finally { await producer.disconnect(); }
    }`;

  expect(lint(code, 'program.ts').map(({ rule }) => rule)).toEqual(rules);
});

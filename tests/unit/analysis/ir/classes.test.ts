import { expect, it } from 'vitest';
import { lint } from '../../../harness/lint.ts';
import { KAFKAJS, transaction } from '../../../harness/twins.ts';

const PARALLEL = "await Promise.all(values.map((value) => tx.send({ topic: 't', messages: [{ value }] })));";

it.each([
  ['a type', 'accessor producer!: Producer;', 'this.producer'],
  ['a decorator', '@inject() accessor producer!: Producer;', 'this.producer'],
  ['a value', 'accessor producer = make();', 'this.producer'],
  ['a private name', 'accessor #producer = make();', 'this.#producer'],
  ['`static`', 'static accessor producer = make();', 'Feed.producer'],
  ['`abstract`', 'abstract accessor producer: Producer;', 'this.producer'],
])('an `accessor` field with %s gets the reports of a plain field', (_name, field, producer) => {
  const rulesWith = (member: string): string[] =>
    lint(
      `${KAFKAJS} import type { Producer } from 'kafkajs';
      export abstract class Feed { ${member} async add(values) { ${transaction(PARALLEL, producer)} } }`,
      'feed.ts',
    ).map(({ rule }) => rule);

  expect(rulesWith(field)).toContain('no-parallel-sends');
  expect(rulesWith(field)).toEqual(rulesWith(field.replace('accessor ', '')));
});

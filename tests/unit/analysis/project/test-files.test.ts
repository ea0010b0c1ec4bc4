import { expect, it } from 'vitest';
import { javaTransaction, mainRulesIn, SWALLOWED } from '../../../harness/main-rules.ts';

const MISTAKE = javaTransaction('console.error(e);');

it.each([
  ['test.ts', ''],
  ['kafka-test.js', ''],
  ['src/kafka_test.mjs', "/a/.test('a'); // it('works', run)"],
  ['test.js', 'async function test() {} test();'],
])('checks %s with `%s`', (file, rest) => {
  expect(mainRulesIn(MISTAKE + rest, file)).toEqual([SWALLOWED]);
});

it.each([
  ['test.ts', "import check from 'node:test';"],
  ['test.js', "const { equal } = require('assert/strict');"],
  ['kafka-test.js', "it('publishes', publish);"],
  ['kafka-test.js', 'expect(publish).toBeDefined();'],
  ['kafka.test.js', ''],
  ['tests/test.js', ''],
])('skips %s with `%s`', (file, rest) => {
  expect(mainRulesIn(MISTAKE + rest, file)).toEqual([]);
});

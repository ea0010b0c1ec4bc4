import { expect, it } from 'vitest';
import { SHARED_PRODUCER } from '../../../harness/programs/kafkajs.ts';
import { strictRulesIn } from '../../../harness/reports.ts';
import { transaction } from '../../../harness/twins.ts';

const KEPT = 'no-unrecovered-producer';

it.each([
  ["import { program } from 'commander'; program.command('a').action(RUN);", []],
  ["import yargs from 'yargs'; yargs().command('a', 'text', {}, RUN).parse();", []],
  ["import { Bot } from 'grammy'; new Bot().command('a', RUN);", [KEPT]],
])('knows whether the action in `%s` runs once', (registration, rules) => {
  expect(
    strictRulesIn(SHARED_PRODUCER + registration.replace('RUN', `async (messages) => { ${transaction()} }`)),
  ).toEqual(rules);
});

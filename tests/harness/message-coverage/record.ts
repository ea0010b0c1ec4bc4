/*
 * A set-up file: notes on each test which reports and suggestions ESLint has produced while it ran. It also
 * fails the test if a message is too long for one line, or needs the manual.
 */
import { Linter } from 'eslint';
import { afterAll, beforeEach, expect } from 'vitest';
import { MAX_MESSAGE_LENGTH } from '../../../src/rules/messages/full-message.ts';

/** The RuleTester names a rule after its suite, as in `fixes of no-unguarded-abort`. */
const RULE_NAME = /(?:no|require|valid)-[\w-]+/;

/** The names that the program has chosen: quoted code, and places such as `../recipes/publisher.js:8`. */
const PROGRAM_NAMES = /\S+:\d+|`[^`]*`/g;

const standsAlone = (message: string): boolean =>
  message.length <= MAX_MESSAGE_LENGTH && !/recipe/i.test(message.replaceAll(PROGRAM_NAMES, ''));

const produced = new Set<string>();
const unfitMessages = new Set<string>();
const verify = Reflect.get(Linter.prototype, 'verify');

Linter.prototype.verify = function (this: Linter, ...args: unknown[]) {
  const reports = Reflect.apply(verify, this, args) as Linter.LintMessage[];
  for (const report of reports) {
    const isOurs = RULE_NAME.test(report.ruleId ?? '');
    if (isOurs && !standsAlone(report.message)) unfitMessages.add(report.message);

    for (const { messageId } of [report, ...(report.suggestions ?? [])]) {
      produced.add(`${RULE_NAME.exec(report.ruleId ?? '')?.[0] ?? ''} ${messageId ?? ''}`);
    }
  }
  return reports;
};

beforeEach(({ task }) => {
  produced.clear();
  return () => {
    task.meta.producedMessages = [...produced];

    // They are cleared here, so that the messages of a lint outside any test fail the next one.
    const unfit = [...unfitMessages];
    unfitMessages.clear();
    expect(unfit, `messages that name a recipe or exceed ${MAX_MESSAGE_LENGTH} characters`).toEqual([]);
  };
});

afterAll(() => {
  Linter.prototype.verify = verify;
});

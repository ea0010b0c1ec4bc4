/* A set-up file: notes on each test which reports and suggestions ESLint has produced while it ran. */
import { Linter } from 'eslint';
import { afterAll, beforeEach } from 'vitest';

/** The RuleTester names a rule after its suite, as in `fixes of no-unguarded-abort`. */
const RULE_NAME = /(?:no|require|valid)-[\w-]+/;

const produced = new Set<string>();
const verify = Reflect.get(Linter.prototype, 'verify');

Linter.prototype.verify = function (this: Linter, ...args: unknown[]) {
  const reports = Reflect.apply(verify, this, args) as Linter.LintMessage[];
  for (const report of reports) {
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
  };
});

afterAll(() => {
  Linter.prototype.verify = verify;
});

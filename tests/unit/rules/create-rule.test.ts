import { Linter } from 'eslint';
import { expect, it } from 'vitest';
import plugin from '../../../src/index.ts';
import { KAFKAJS } from '../../harness/twins.ts';

const TEXT = `${KAFKAJS}
export async function write(record) {
  const tx = await make().transaction();
  for (const attempt of [1, 2]) try { await tx.send(record); break; } catch (error) { console.warn(attempt, error); }
  await tx.commit();
}`;

const withRules = (...rules: string[]): Linter.Config => ({
  plugins: { kafka: plugin },
  rules: Object.fromEntries(rules.map((rule) => [`kafka/${rule}`, 'error'])),
});

it('lets no rule of an earlier lint of the same SourceCode silence a report', () => {
  const linter = new Linter();
  linter.verify(TEXT, withRules(...Object.keys(plugin.rules)));
  const again = linter.verify(linter.getSourceCode(), withRules('no-commit-after-failed-send'));

  expect(again.map(({ ruleId }) => ruleId)).toEqual(['kafka/no-commit-after-failed-send']);
});

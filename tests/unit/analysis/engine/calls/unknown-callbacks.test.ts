import { expect, it } from 'vitest';
import { ATOMICALLY, KAFKA_MODULE } from '../../../../harness/linted-project.ts';
import { projectRulesIn } from '../../../../harness/reports.ts';

const SWALLOWED = 'require-application-recoverable-path';

it('unknown work that gets the transaction can fail as a send does', () => {
  const swallowing = ATOMICALLY.replace('throw error;', 'console.warn(error); return;');

  expect(projectRulesIn(`${KAFKA_MODULE} export ${swallowing}`)).toEqual([SWALLOWED]);
  expect(projectRulesIn(`${KAFKA_MODULE} export ${ATOMICALLY}`)).toEqual([]);
});

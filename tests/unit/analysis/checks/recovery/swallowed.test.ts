/* More cases are in swallowed-statuses.test.ts, and with the rule in tests/unit/rules. */
import { describe } from 'vitest';
import { SERVICE_PRELUDE } from '../../../../harness/programs/kafkajs.ts';
import { HERE, itTellsApart, transaction, twins } from '../../../../harness/twins.ts';

describe("a package's function", () => {
  const program = (call: string) => `${SERVICE_PRELUDE}
export async function publish(messages) {
  try { ${transaction()} } catch (error) { if (${call}) console.error(error); } ${HERE}
}`;
  itTellsApart('require-application-recoverable-path', [
    twins('a type test', program, 'isString(error) || isError(error)', 'forward(error)'),
  ]);
});

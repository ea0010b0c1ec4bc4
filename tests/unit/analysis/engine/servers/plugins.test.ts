import { expect, it } from 'vitest';
import { SHARED_PRODUCER } from '../../../../harness/programs/kafkajs.ts';
import { strictRulesIn } from '../../../../harness/reports.ts';
import { transaction } from '../../../../harness/twins.ts';

const KEPT = 'no-unrecovered-producer';

it.each([
  ['options.onFatal(error);', []],
  ['options.onError(error);', [KEPT]],
])("judges a plugin's option by its name in `%s`", (call, rules) => {
  const plugin = `${SHARED_PRODUCER} export default async function orders(app, options) {
    app.post('/', async (request) => { try { ${transaction()} } catch (error) { ${call} throw error; } });
  }`;

  expect(strictRulesIn(plugin)).toEqual(rules);
});

import { expect, it } from 'vitest';
import { KAFKAJS } from '../../../../harness/checked.ts';
import { invoked } from '../../../../harness/invoked.ts';
import { project } from '../../../../harness/temporary-project.ts';

it('the summary does not deny transactions below a report', async () => {
  const text = `${KAFKAJS.replace("'t'", 'crypto.randomUUID()')}export { producer };`;

  expect((await invoked(['check'], project({ 'a.js': text }))).out).toMatch(
    /\n1 error\.\nChecked 1 source file\. Preset: strict\.\n$/,
  );
});

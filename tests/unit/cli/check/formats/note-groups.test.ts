import { expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.js';
import { checked } from '../../../../harness/checked.js';
import { invoked } from '../../../../harness/invoked.js';

it('prints a cause once with its first places, and keeps all of them in JSON', async () => {
  const { root } = new TestProject(
    Object.fromEntries(
      Array.from({ length: 8 }, (_, n) => [
        `${n}.js`,
        `import { producer } from './missing${n % 2}.js';\nexport const begin = () => producer.transaction();`,
      ]),
    ),
  );
  const { out } = await invoked(['check'], root);

  expect(out.match(/^note:/gm)).toHaveLength(1);
  expect(out).toContain(`
  0.js:2
  1.js:2 ('./missing1.js')
  2.js:2
  3.js:2 ('./missing1.js')
  4.js:2
  and 3 more; --format concise lists all 8
`);
  expect((await checked(root)).notes).toHaveLength(8);
});

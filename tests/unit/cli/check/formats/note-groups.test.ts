import { expect, it } from 'vitest';
import { checked } from '../../../../harness/checked.ts';
import { invoked } from '../../../../harness/invoked.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { project } from '../../../../harness/temporary-project.ts';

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

it('the terminal shows a note once, with all of its places', async () => {
  const bundle = 'var __commonJS = () => {}, kafka;';

  expect((await invoked(['check'], project({ 'a.js': bundle, 'b.js': bundle }))).out).toContain(
    'note: The file is not analysed, because it is a bundle.\n  a.js\n  b.js\n',
  );
});

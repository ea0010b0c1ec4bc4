import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { checked, CORRECT, FLOATING, placesIn, read, RULE } from '../../../harness/checked.js';
import { invoked } from '../../../harness/invoked.js';
import { project } from '../../../harness/temporary-project.js';

const FILE = 'eslint-suppressions.json';
const ONE = { [`kafka-transactions/${RULE}`]: { count: 1 } };
const PACKAGES = ['packages/billing', 'packages/orders', 'packages/orders-api'];
const ORDERS = 'packages/orders';
const ENTRIES = Object.fromEntries(PACKAGES.map((name) => [`${name}/a.js`, ONE]));

/** Three packages with one mistake each, which the root's baseline has recorded. */
function workspace(files: Readonly<Record<string, string>> = {}): { root: string; orders: string } {
  const root = project({
    'package.json': JSON.stringify({ private: true, workspaces: ['packages/*'] }),
    [FILE]: JSON.stringify(ENTRIES),
    ...Object.fromEntries(PACKAGES.map((name) => [`${name}/package.json`, '{}'])),
    ...Object.fromEntries(PACKAGES.map((name) => [`${name}/a.js`, FLOATING])),
    ...files,
  });
  return { root, orders: path.join(root, ORDERS) };
}

describe('a baseline at the root of a workspace', () => {
  it('applies at the root and in each package, until there is a new mistake', async () => {
    const { root, orders } = workspace();

    expect(await checked(root)).toMatchObject({ code: 0, baselined: 3 });
    expect(await checked(root)).not.toHaveProperty('baselineAbove');
    for (const name of PACKAGES) {
      expect(await checked(path.join(root, name))).toMatchObject({ code: 0, baselined: 1, notes: [] });
    }

    writeFileSync(path.join(orders, 'b.js'), FLOATING);
    const [atRoot, inPackage] = [await checked(root), await checked(orders)];
    expect([atRoot.code, ...placesIn(atRoot)]).toEqual([1, `${ORDERS}/b.js:6 ${RULE}`]);
    expect([inPackage.code, ...placesIn(inPackage)]).toEqual([1, `b.js:6 ${RULE}`]);
  });

  it('is named in the summary and in JSON', async () => {
    const { orders } = workspace();

    expect((await invoked(['check'], orders)).out).toContain(`Used the suppressions in ../../${FILE}.`);
    expect(await checked(orders)).toMatchObject({ baselineAbove: `../../${FILE}` });
  });

  it("keeps the other packages' entries when one is pruned", async () => {
    const others = { 'packages/billing/a.js': ONE, 'packages/orders-api/deleted.js': ONE, 'z.js': ONE };
    const { root, orders } = workspace({
      ...Object.fromEntries(PACKAGES.map((name) => [`${name}/a.js`, CORRECT])),
      [FILE]: JSON.stringify({ ...others, [`${ORDERS}/a.js`]: ONE, [`${ORDERS}/deleted.js`]: ONE }),
    });

    expect(await checked(orders, '--prune-suppressions')).toMatchObject({ code: 0 });
    expect(read(root, FILE)).toBe(JSON.stringify(others, undefined, 2));
  });

  it('records the errors of a package under their names from the root', async () => {
    const { root, orders } = workspace({ [`${ORDERS}/b.js`]: FLOATING, 'packages/billing/b.js': FLOATING });
    await checked(orders, '--suppress-all');

    expect(JSON.parse(read(root, FILE))).toEqual({ ...ENTRIES, [`${ORDERS}/b.js`]: ONE });
    expect(existsSync(path.join(orders, FILE))).toBe(false);
  });

  it("gives way to the package's own", async () => {
    const { orders } = workspace({ [`${ORDERS}/${FILE}`]: '{}' });

    expect(await checked(orders)).toMatchObject({ code: 1, baselined: 0 });
  });

  it('is left alone with --suppressions-location, whose names start at the working directory', async () => {
    const { root, orders } = workspace();
    const location = ['--suppressions-location', FILE];

    expect(await invoked(['check', ...location], orders)).toMatchObject({ code: 2 });
    await checked(orders, ...location, '--suppress-all');
    expect(JSON.parse(read(orders, FILE))).toEqual({ 'a.js': ONE });
    expect(JSON.parse(read(root, FILE))).toEqual(ENTRIES);
  });

  it.each(['{', '[]', '{ "a.js": { "rule": 1 } }'])('is refused and kept if it is `%s`', async (text) => {
    const { root, orders } = workspace({ [FILE]: text });
    const { code, err } = await invoked(['check', '--suppress-all'], orders);

    expect(code).toBe(2);
    expect(err).toContain(`Cannot use the suppressions in ../../${FILE}`);
    expect(read(root, FILE)).toBe(text);
  });
});

it.each([
  ['a repository inside the workspace', { 'package.json': '{ "workspaces": ["app"] }', 'app/.git/HEAD': '' }],
  ['a package without a workspace', { 'app/package.json': '{}' }],
  ['a folder without a project', {}],
])('takes no baseline from above %s', async (_, files) => {
  const folder = project({ ...files, 'app/a.js': FLOATING, [FILE]: JSON.stringify({ 'app/a.js': ONE }) });

  expect(await checked(path.join(folder, 'app'))).toMatchObject({ code: 1, baselined: 0 });
});

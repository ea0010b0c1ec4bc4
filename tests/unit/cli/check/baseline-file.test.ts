import { existsSync, mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { lock } from 'proper-lockfile';
import { describe, expect, it } from 'vitest';
import { checked, CORRECT, FLOATING, placesIn, read, RULE } from '../../../harness/checked.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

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

  it.each(['--suppress-all', '--prune-suppressions'])(
    "keeps the other folders' entries if a package names it, with %s",
    async (option) => {
      const { root, orders } = workspace();
      await checked(orders, '--suppressions-location', `../../${FILE}`, option);

      expect(JSON.parse(read(root, FILE))).toMatchObject(ENTRIES);
    },
  );

  it('keeps the entry of a file with the same name if a package names it, and records', async () => {
    const { root, orders } = workspace({
      [FILE]: JSON.stringify({ 'b.js': ONE }),
      [`${ORDERS}/b.js`]: CORRECT,
    });
    await checked(orders, '--suppressions-location', `../../${FILE}`, '--suppress-all');

    expect(JSON.parse(read(root, FILE))).toEqual({ 'a.js': ONE, 'b.js': ONE });
  });

  it('is not written by a prune that changes nothing', async () => {
    const { root, orders } = workspace();

    expect(await checked(orders, '--prune-suppressions')).toMatchObject({ code: 0 });
    expect(read(root, FILE)).toBe(JSON.stringify(ENTRIES));
  });

  it('gets the changes of packages that record at once, and then prune at once', async () => {
    const { root } = workspace({ [FILE]: '{}' });
    const inEachPackage = (option: string) =>
      Promise.all(PACKAGES.map(async (name) => (await checked(path.join(root, name), option)).code));

    expect(await inEachPackage('--suppress-all')).toEqual([0, 0, 0]);
    expect(JSON.parse(read(root, FILE))).toEqual(ENTRIES);

    for (const name of PACKAGES) writeFileSync(path.join(root, name, 'a.js'), CORRECT);
    expect(await inEachPackage('--prune-suppressions')).toEqual([0, 0, 0]);
    expect(read(root, FILE)).toBe('{}');
    expect(readdirSync(root).sort()).toEqual([FILE, 'package.json', 'packages']);
  });

  it('is written only once another run has released its lock', async () => {
    const { root, orders } = workspace({ [FILE]: '{}' });
    const release = await lock(path.join(root, FILE));
    const recording = checked(orders, '--suppress-all');
    await Promise.race([recording, sleep(1000)]);

    expect(read(root, FILE)).toBe('{}');
    writeFileSync(path.join(root, FILE), JSON.stringify({ 'z.js': ONE }));
    await release();
    expect(await recording).toMatchObject({ code: 0 });
    expect(JSON.parse(read(root, FILE))).toEqual({ [`${ORDERS}/a.js`]: ONE, 'z.js': ONE });
  });

  it('is written although a killed run has left its lock', async () => {
    const { root, orders } = workspace({ [FILE]: '{}' });
    const leftover = path.join(root, `${FILE}.lock`);
    mkdirSync(leftover);
    utimesSync(leftover, 0, 0);

    expect(await checked(orders, '--suppress-all')).toMatchObject({ code: 0, baselined: 1 });
    expect(existsSync(leftover)).toBe(false);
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

it('counts no error as recorded if the file cannot be written', async () => {
  const root = project({ 'a.js': FLOATING });
  const result = await checked(root, '--suppress-all', '--suppressions-location', 'a.js/suppressions.json');

  expect(result).toMatchObject({ code: 2, baselined: 0 });
  expect(placesIn(result)).toEqual([`a.js:6 ${RULE}`]);
});

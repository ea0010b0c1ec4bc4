import { symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { checked, CORRECT, FLOATING, placesIn, read, RULE } from '../../../harness/checked.ts';
import { project } from '../../../harness/temporary-project.ts';

const FILE = 'eslint-suppressions.json';
const allowing = (count: number): object => ({ [`kafka-transactions/${RULE}`]: { count } });
const OTHER = { 'no-console': { count: 3 } };

describe(FILE, () => {
  it('records the errors beside those of other rules, so that only new ones fail', async () => {
    const folder = project({ 'a.js': FLOATING, [FILE]: JSON.stringify({ 'z.js': OTHER, 'a.js': OTHER }) });

    expect(await checked(folder, '--suppress-all')).toMatchObject({ code: 0, baselined: 1 });
    expect(read(folder, FILE)).toBe(
      JSON.stringify({ 'a.js': { ...allowing(1), ...OTHER }, 'z.js': OTHER }, undefined, 2),
    );
    writeFileSync(path.join(folder, 'b.js'), FLOATING);
    expect(placesIn(await checked(folder))).toEqual([`b.js:6 ${RULE}`]);
  });

  it('records one rule, in another file', async () => {
    const folder = project({ 'a.js': FLOATING.replace("'t'", 'crypto.randomUUID()') });
    const result = await checked(folder, '--suppress-rule', RULE, '--suppressions-location', 'ci/old.json');

    expect(placesIn(result)).toEqual(['a.js:2 valid-transactional-producer']);
    expect(JSON.parse(read(folder, 'ci/old.json'))).toEqual({ 'a.js': allowing(1) });
  });

  it('shows all errors of a count that has grown, which pruning does not raise', async () => {
    const twice = FLOATING + FLOATING.slice(FLOATING.indexOf('export')).replace('publish', 'again');
    const folder = project({ 'a.js': twice, [FILE]: JSON.stringify({ 'a.js': allowing(1) }) });

    expect(await checked(folder, '--prune-suppressions')).toMatchObject({
      reports: [{ line: 6 }, { line: 14 }],
      notes: [{ kind: 'exceeded-suppression' }],
    });
  });

  it('prunes only what the run has checked', async () => {
    const kept = { 'broken.js': allowing(1), 'a.test.js': allowing(1), 'excluded.js': allowing(1) };
    const entries = {
      ...kept,
      'a.js': allowing(2),
      'mended.js': allowing(1),
      'deleted.js': { ...allowing(1), ...OTHER },
    };
    const folder = project({
      'a.js': FLOATING,
      'mended.js': CORRECT,
      'broken.js': `${CORRECT}}`,
      'a.test.js': '',
      'excluded.js': '',
      [FILE]: JSON.stringify(entries),
    });

    expect(await checked(folder, 'a.js')).toMatchObject({
      code: 0,
      notes: [{ kind: 'unused-suppression', file: 'a.js' }],
    });
    await checked(folder, '--prune-suppressions', '--rule', `${RULE}:off`);
    expect(JSON.parse(read(folder, FILE))).toEqual(entries);
    await checked(folder, '--prune-suppressions', '--ignore-pattern', 'excluded.js');
    expect(JSON.parse(read(folder, FILE))).toEqual({ ...kept, 'a.js': allowing(1), 'deleted.js': OTHER });
  });

  it('keeps the entries of a missing file outside the named folders', async () => {
    const entries = { 'billing/a.js': allowing(1), 'orders/a.js': allowing(1) };
    const folder = project({
      'orders/a.js': FLOATING,
      [FILE]: JSON.stringify({ ...entries, 'orders/deleted.js': allowing(1) }),
    });
    await checked(folder, 'orders', '--suppress-all');

    expect(JSON.parse(read(folder, FILE))).toEqual(entries);
  });

  it.each(['', 'a.js', '*.js'])(
    'applies to the path %j through a link to the working directory',
    async (name) => {
      const folder = project({
        'real/a.js': FLOATING,
        [`real/${FILE}`]: JSON.stringify({ 'a.js': allowing(1) }),
      });
      symlinkSync('real', path.join(folder, 'link'));

      expect(await checked(path.join(folder, 'real'), path.join(folder, 'link', name))).toMatchObject({
        code: 0,
        baselined: 1,
      });
    },
  );
});

describe('a mistake that is recorded with one preset', () => {
  const [STRICT, RECOMMENDED] = [
    ['--preset', 'strict'],
    ['--preset', 'recommended'],
  ] as const;
  const REPLAY = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 'orders' });
export async function publish(messages) {
  for (let attempt = 0; attempt < 3; attempt++) {
    const tx = await producer.transaction();
    try {
      await tx.send({ topic: 'orders', messages });
      await tx.commit();
      return;
    } catch (error) {
      await tx.abort().catch(console.error);
    }
  }
}
`;

  it('passes under `recommended` if `strict` has recorded it, until it is made again', async () => {
    const folder = project({ 'a.js': REPLAY });
    await checked(folder, ...STRICT, '--suppress-all');

    expect(read(folder, FILE)).toContain('no-replay-after-commit');
    expect(await checked(folder, ...RECOMMENDED)).toMatchObject({ code: 0 });
    writeFileSync(
      path.join(folder, 'a.js'),
      REPLAY + REPLAY.slice(REPLAY.indexOf('export')).replace('publish', 'again'),
    );
    expect(placesIn(await checked(folder, ...RECOMMENDED)).join()).toContain('no-replay-after-commit');
  });

  it('is not pruned by `strict` if `recommended` has recorded it', async () => {
    const folder = project({ 'a.js': REPLAY });
    await checked(folder, ...RECOMMENDED, '--suppress-all');
    await checked(folder, ...STRICT, '--prune-suppressions');

    expect(read(folder, FILE)).toContain('no-replay-after-commit');
    expect(await checked(folder, ...RECOMMENDED)).toMatchObject({ code: 0 });
  });
});

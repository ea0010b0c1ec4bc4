import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { labelledPrograms } from '../../../harness/labelled-programs.ts';
import { sampleOf } from '../../../harness/thoroughness.ts';
import {
  expectedIn,
  fixturesIn,
  lintPrograms,
  lintTyped,
  typedFixtures,
  typesAskedIn,
  type TypedReport,
} from '../../../harness/typed-lint.ts';

const origins = readdirSync(typedFixtures, { withFileTypes: true })
  .filter((entry) => entry.isDirectory() && entry.name !== 'support')
  .map(({ name }) => name);

const mistaken = origins.filter((origin) => existsSync(join(typedFixtures, origin, 'mistake.ts')));

/** Makes the fixtures' other files stand for installed packages. */
const ALONE = { settings: { 'kafka-transactions': { crossFile: false } } };

let typed: TypedReport[];
let untyped: TypedReport[];

beforeAll(async () => {
  const files = fixturesIn('.');
  typed = await lintTyped(files, { config: ALONE });
  untyped = await lintTyped(files, { preset: 'recommended', config: ALONE });
});

describe('what the type checker finds that the text does not', () => {
  it.each(mistaken)('%s: the mistakes are reported', (origin) => {
    const file = join(origin, 'mistake.ts');

    expect(expectedIn(file)).not.toHaveLength(0);
    expect(typed.filter((report) => report.file === file)).toEqual(expectedIn(file));
  });

  it.each(origins)('%s: nothing is said of the correct twin', (origin) => {
    expect(typed.filter(({ file }) => file === join(origin, 'correct.ts'))).toEqual([]);
  });

  it.each(mistaken)('%s: without types nothing is found', (origin) => {
    expect(untyped.filter(({ file }) => file === join(origin, 'mistake.ts'))).toEqual([]);
  });
});

it.each(['lookalikes', 'correct'] as const)('types add no report to the programs in %s', async (folder) => {
  const files = labelledPrograms.flatMap(({ name }) =>
    name.startsWith(`${folder}/`) ? name.slice(folder.length + 1) : [],
  );
  const withTypes = await lintPrograms(folder, sampleOf(files, 4), true);
  const reported = withTypes.map(({ file }) => file);
  const withoutTypes = reported.length > 0 ? await lintPrograms(folder, reported, false) : [];

  expect(withoutTypes).toEqual(expect.arrayContaining(withTypes));
});

describe('what the type checker is asked for', () => {
  const kafka = "import { beginTx } from './support/kafkajs.js';";
  const work = 'const tx = await beginTx(); await tx.commit();';

  it('nothing where the text has no operation', () => {
    expect(typesAskedIn('export const stop = (server: { close(): void }) => { server.close(); };')).toEqual(
      [],
    );
  });

  it('the receiver of a send, whatever it is called', () => {
    expect(
      typesAskedIn(`export const reply = (to: { send(text: string): void }) => { to.send('ok'); };`),
    ).toEqual(['to']);
  });

  it('only what could be an operation, in a file of another library', () => {
    expect(
      typesAskedIn(`declare const database: { transaction(): { commit(): void } };
export const save = (row: object) => { const tx = database.transaction(); console.log(row); tx.commit(); };`),
    ).toEqual(['database', 'tx']);
  });

  it("only the receivers of a client's methods", () => {
    const asked = typesAskedIn(`${kafka}
export async function record(value: string) { ${work} if (value.length > 3) value.trim(); }`);

    expect(asked).toEqual(['tx']);
  });
});

import { describe, expect, it } from 'vitest';
import { MAX_FILE_BYTES } from '../../../../src/analysis/coverage-limits.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';
import { mapJson } from './map-json.ts';

const FORMATS = [[[]], [['--markdown']], [['--html']]];

describe('a limit that is reached', () => {
  const service = (): string =>
    project({
      'huge.js': `export const check = (tx) => tx;\n// ${'x'.repeat(MAX_FILE_BYTES)}\n`,
      'a.js': `import { Kafka } from 'kafkajs';
import { check } from './huge.js';
const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't' });
export async function publish() {
  const tx = await producer.transaction();
  check(tx);
  await tx.commit();
}`,
    });

  it('is listed, and leaves no cell handled', async () => {
    const { complete, files } = await mapJson('a.js', service());
    const cells = files[0]?.tables.flatMap(({ operations }) => operations.flatMap((line) => line.cells));

    expect(complete).toBe(false);
    expect(files[0]?.limits).toEqual([
      {
        kind: 'size',
        place: { line: 2, column: 1 },
        message:
          'The analysis reached its limit on the bytes in an imported file (1,000,000) in huge.js:1. Paths and reports may be missing.',
      },
    ]);
    expect(new Set(cells?.map(({ verdict }) => verdict))).toEqual(new Set(['open', 'impossible']));
  });

  it.each(FORMATS)('is shown with %j', async (options) => {
    const { out } = await invoked(['map', ...options, 'a.js'], service());

    expect(out).toMatch(/not fully analysed[^]*a\.js:2:1[^]*the bytes in an imported file/i);
  });
});

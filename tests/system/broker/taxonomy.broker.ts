import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it } from 'vitest';
import { rows, supersOf } from '../../../src/taxonomy/index.ts';
import { kafkaClassPath } from './harness/kafka-jars.ts';

describe('the taxonomy and the kafka-clients jar', () => {
  let lines: string[] = [];

  beforeAll(async () => {
    const source = path.join(import.meta.dirname, 'KafkaErrors.java');
    const args = ['-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath(), source, ...rows.map(({ id }) => id)];
    lines = (await promisify(execFile)('java', args)).stdout.split(/\r?\n/);
  });

  it.for(rows)('agree on the protocol name, code and superclasses of $id', (row) => {
    const fields = [row.protocolName ?? '-', row.protocolCode ?? '-', row.id, ...supersOf(row.id)];

    expect(fields.join(' ')).toBe(lines[rows.indexOf(row)]);
  });
});

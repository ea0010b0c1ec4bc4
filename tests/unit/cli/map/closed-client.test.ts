import { expect, it } from 'vitest';
import { lintedAndMapped } from '../../../harness/map/map-of.js';

it('shows that a client is closed after an error of its producer', () => {
  const { map } = lintedAndMapped(
    `import type { ClientKafka } from '@nestjs/microservices';
    export async function relay(client: ClientKafka) {
      try {
        const transaction = await (await client.connect()).transaction();
        await transaction.commit();
      } catch {
        await client.close();
      }
    }`,
    'relay.ts',
  );
  const steps = map.tables
    .flatMap(({ operations }) => operations)
    .flatMap(({ cells }) => cells.flatMap(({ rows }) => rows.flatMap(({ ways }) => ways.flat())));

  expect(map.complete).toBe(true);
  expect(new Set(steps.map(({ kind }) => kind))).toEqual(new Set(['closes', 'swallowed']));
});

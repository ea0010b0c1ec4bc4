import { expect, it } from 'vitest';
import { reportCount } from '../../../harness/reports.ts';

const CONFLUENT = "import { KafkaJS } from '@confluentinc/kafka-javascript';";

it.each([
  ['import Kafka = KafkaJS.Kafka; const source = new Kafka({}).producer(settings);', 1],
  ['import Sink = KafkaJS.Producer; declare const source: Sink;', 1],
  ["import * as orm from 'sequelize'; import Kafka = orm.Sequelize; const source = new Kafka();", 0],
])('follows the alias in %s', (declarations, count) => {
  expect(
    reportCount(
      'no-abort-after-commit',
      `${CONFLUENT} ${declarations}
export async function end() {
  const tx = await source.transaction();
  try { await tx.commit(); } catch (error) { await tx.abort(); throw error; }
}`,
    ),
  ).toBe(count);
});

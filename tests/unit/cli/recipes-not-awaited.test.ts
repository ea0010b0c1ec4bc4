/* A route forgets to await a printed publisher, or the runner. */
import { expect, it } from 'vitest';
import { recipeSource } from '../../../scripts/build/recipe-source.ts';
import { invoked } from '../../harness/invoked.ts';
import { TestProject } from '../../harness/linted-project.ts';
import { afterFirstOffer } from '../../harness/offered.ts';
import { RUNNER_CLIENTS } from '../../harness/runner/runners.ts';

const routeWith = (setUp: string, call: string): string => `import express from 'express';
${setUp}
express().post('/orders', async (request, response) => {
  ${call};
  response.sendStatus(201);
});`;

async function expectRepair(project: TestProject, route: string): Promise<void> {
  project.write({ 'route.ts': route });
  const failed = await invoked(['check'], project.root);
  const reports = project.messages('route.ts');
  project.write({ 'route.ts': afterFirstOffer(route, reports[0]) ?? route });

  expect(failed.code).toBe(1);
  expect(reports.map(({ ruleId }) => ruleId)).toEqual(['kafka-transactions/no-floating-transaction-call']);
  expect((await invoked(['check'], project.root)).code).toBe(0);
}

it.each(RUNNER_CLIENTS)(
  'fails with the publisher for %s, and passes after the suggestion',
  async (client) => {
    const project = new TestProject({ 'publisher.ts': recipeSource(client, 'publisher') });

    await expectRepair(
      project,
      routeWith("import { publish } from './publisher.ts';", 'publish(request.body)'),
    );
  },
);

it("fails with the publisher for the Java client's API, and passes after the suggestion", async () => {
  const project = new TestProject({ 'publisher.ts': recipeSource('kip-1050', 'publisher') });
  const setUp = `import { KafkaProducer } from 'acme-kafka';
import { createPublisher } from './publisher.ts';
const { publish } = createPublisher(() => new KafkaProducer({ 'transactional.id': 'orders-0' }));`;

  await expectRepair(project, routeWith(setUp, 'publish(request.body)'));
});

it('fails with the runner, and passes after the suggestion', async () => {
  const project = new TestProject({});
  project.write({
    'runner.ts': (await invoked(['runner', '--client', 'kafkajs'], project.root)).out,
    'kafka.ts': `import { Kafka } from 'kafkajs';
import { createTransactionRunner } from './runner.ts';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
export const runner = createTransactionRunner(() => kafka.producer({ transactionalId: 'orders-0' }));`,
  });
  const call = "runner.run((tx) => tx.send({ topic: 'orders', messages: request.body }))";

  await expectRepair(project, routeWith("import { runner } from './kafka.ts';", call));
});

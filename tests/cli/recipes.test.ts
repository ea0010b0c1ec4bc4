import { describe, expect, it } from 'vitest';
import { RECIPE_RULE } from '../../src/rules/recipe-advice.js';
import { blocksUnder, documentOf } from '../rule-documents.js';
import { checked, FLOATING } from './checked.js';
import { invoked } from './invoked.js';
import { project } from './project.js';

const COMMAND = 'kafka-transactions rule require-application-recoverable-path';
const ROUTE = `
import express from 'express';
express().post('/refunds', async (request, response) => {
  try {
    await publish(request.body);
    response.sendStatus(201);
  } catch {
    response.sendStatus(500);
  }
});`;

const recipeUnder = (heading: string): string => blocksUnder(documentOf(RECIPE_RULE), heading)[0]?.code ?? '';
const SERVICE = recipeUnder('A publisher') + ROUTE;
const DISCONNECTING = SERVICE.replace('producer = undefined;', '');
const KEEPING = DISCONNECTING.replace('await producer?.disconnect().catch(console.error);', '');

async function adviceFor(code: string): Promise<(string | undefined)[][]> {
  const { reports } = await checked(project({ 'a.js': code }));
  return reports.map(({ rule, recipe }) => [rule, recipe]);
}

describe('the help of check', () => {
  it('leads to a publisher that has no report and no note behind a route', async () => {
    expect(await checked(project({ 'a.js': SERVICE }))).toMatchObject({ reports: [], notes: [] });
  });

  it.each([
    ['no-defunct-producer-reuse', KEEPING],
    [
      'no-concurrent-transactions',
      blocksUnder(documentOf('no-concurrent-transactions'), 'Incorrect')[1]?.code ?? '',
    ],
  ])('names the publisher for %s', async (rule, code) => {
    expect(await adviceFor(code)).toContainEqual([rule, `See "A publisher" in \`${COMMAND}\`.`]);
  });

  // A known miss: the analysis takes the disconnect for the recovery, although the next call gets that producer.
  it.fails('names the publisher if the producer is disconnected and kept', async () => {
    expect(await adviceFor(DISCONNECTING)).not.toEqual([]);
  });

  it('names the consumer, and its first begin', async () => {
    expect(await adviceFor(recipeUnder('A consumer').replace('process.exit(1);', ''))).toContainEqual([
      RECIPE_RULE,
      `Before the consumer starts, begin and abort once to end the previous run's transaction. See "A consumer" in \`${COMMAND}\`.`,
    ]);
  });

  it('does not take the start-up of a consumer for a publisher', async () => {
    expect(await adviceFor(`${recipeUnder('A consumer')}\nrun().catch(console.error);`)).toEqual([
      [RECIPE_RULE, `See "Recovery" in \`${COMMAND}\`.`],
    ]);
  });

  it('names one page, whichever report is first', async () => {
    const { out } = await invoked(['check'], project({ 'a.js': FLOATING, 'b.js': KEEPING }));

    expect(new Set(out.match(/kafka-transactions rule [\w-]+/g))).toEqual(new Set([COMMAND]));
  });
});

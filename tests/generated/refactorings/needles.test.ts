/*
 * Adds a transaction to files that have nothing to do with Kafka. Its settings and its record come from the
 * file's own variables. The files are this project's scripts, and some usual ways to read settings.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { analyse } from '../../../src/analysis/index.ts';
import { sourceOf } from '../../harness/source-of.ts';
import { sampleOf } from '../../harness/thoroughness.ts';

const SCRIPTS = path.join(import.meta.dirname, '../../../scripts');

const SETTINGS: Readonly<Record<string, string>> = {
  zod: `import { z } from 'zod';
const env = z.object({ id: z.string().trim().min(1), value: z.coerce.number().int().positive().default(1) }).parse(process.env);`,
  joi: `import Joi from 'joi';
const schema = Joi.object().keys({ id: Joi.string().min(1).required().description('id') }).unknown();
const env = Joi.attempt(process.env, schema.prefs({ abortEarly: false }));`,
  yargs: `import yargs from 'yargs';
const options = yargs(process.argv.slice(2)).option('id', { type: 'string' }).option('value', {}).strict().help().parseSync();`,
};

const scripts = readdirSync(SCRIPTS, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.ts'))
  .sort()
  .map((name) => [name, readFileSync(path.join(SCRIPTS, name), 'utf8')] as const)
  .filter(([, text]) => !/kafka|transaction/i.test(text));

/** The last variable of the top level that a call or a literal has computed. */
const variableIn = (text: string): string | undefined =>
  [...text.matchAll(/^(?:export )?const (\w+) = (?:new |\{|[\w.]+\()/gm)].at(-1)?.[1];

const NEEDLES: Readonly<Record<string, (variable: string, handler: string) => string>> = {
  "Java's API": (variable, handler) => `
const needleProducer = require('acme-kafka').createProducer({ transactionalId: ${variable}.id });
export async function needle() {
  const record = { topic: 'needle', value: JSON.stringify(${variable}.value) };
  const send = () => needleProducer.send(record);
  try {
    await needleProducer.initTransactions();
    await needleProducer.beginTransaction();
    try { await send(); } catch (error) { ${handler} }
    await needleProducer.commitTransaction();
  } catch (error) {
    console.error(error);
    process.exitCode = 1;
  } finally {
    await needleProducer.close();
  }
}`,
  kafkajs: (variable, handler) => `
const needleProducer = new (require('kafkajs').Kafka)({ brokers: [${variable}.id] })
  .producer({ transactionalId: 'needle', idempotent: true, maxInFlightRequests: 1 });
export async function needle() {
  const record = { topic: 'needle', messages: [{ value: JSON.stringify(${variable}.value) }] };
  try {
    await needleProducer.connect();
    const transaction = await needleProducer.transaction();
    const send = () => transaction.send(record);
    try { await send(); } catch (error) { ${handler} }
    await transaction.commit();
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
}`,
};

const hosts = [...Object.entries(SETTINGS), ...sampleOf(scripts, 3)].flatMap(([name, text]) => {
  const variable = variableIn(text);
  return variable === undefined ? [] : { name, text, variable };
});

describe.each(Object.entries(NEEDLES))('a transaction with %s', (_, needle) => {
  it.each(hosts)('has only its own mistake in $name', ({ text, variable }) => {
    const kindsWith = (handler: string): string[] =>
      analyse(sourceOf(text + needle(variable, handler))).findings.map(({ kind }) => kind);

    expect(kindsWith('await send();')).toEqual(['resend']);
    expect(kindsWith('throw error;')).toEqual([]);
  });
});

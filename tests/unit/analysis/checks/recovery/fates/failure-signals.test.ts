import { describe, expect, it } from 'vitest';
import type { Files } from '../../../../../harness/linted-project.ts';
import { SWALLOWED } from '../../../../../harness/main-rules.ts';
import { SHARED_PRODUCER } from '../../../../../harness/programs/kafkajs.ts';
import { strictRulesIn } from '../../../../../harness/reports.ts';
import { KAFKAJS, transaction } from '../../../../../harness/twins.ts';

const KEPT = 'no-unrecovered-producer';

describe('a status of a client with the Java API', () => {
  const bus = (handler: string): string => `import { KafkaProducer } from '@acme/kafka';
    const producer = new KafkaProducer({ 'transactional.id': 't' });
    export async function publish(record) {
      try {
        await producer.beginTransaction();
        try { await producer.send(record); }
        catch (error) { await producer.abortTransaction().catch(console.warn); throw error; }
        await producer.commitTransaction();
        return true;
      } catch (error) { ${handler} return false; }
    }`;
  const withCaller = (handler: string, caller: string): Files => ({
    'package.json': JSON.stringify({ dependencies: { '@acme/kafka': '1', express: '5', koa: '2' } }),
    'bus.js': bus(handler),
    'app.js': `import express from 'express'; import Koa from 'koa'; import { publish } from './bus.js'; ${caller}`,
  });
  const LISTING = 'if (error instanceof ProducerFencedException) throw error;';
  const inRoute = (answer: string): string =>
    `express().post('/', async (req, res) => { if (!(await publish(req.body))) { ${answer} } res.end(); });`;

  const REUSED = 'no-defunct-producer-reuse';

  it.each([
    [inRoute('return res.sendStatus(503);'), REUSED],
    [inRoute("throw new Error('unavailable');"), REUSED],
    [
      'export async function create(req, res) { res.sendStatus((await publish(req.body)) ? 201 : 503); }',
      KEPT,
    ],
    [
      'export async function POST(request) { return new Response(null, { status: (await publish(request)) ? 201 : 503 }); }',
      REUSED,
    ],
  ])('is no recovery in `%s`', (caller, rule) => {
    expect(strictRulesIn(withCaller('', caller))).toEqual([rule]);
    // Express also goes on after the error that the handler rethrows.
    expect(strictRulesIn(withCaller(LISTING, caller))).toEqual(
      caller.startsWith('express') ? [SWALLOWED, REUSED] : [SWALLOWED],
    );
  });

  it.each(['', LISTING])('is no recovery if a route stores it in its context, after `%s`', (handler) => {
    const route =
      'new Koa().use(async (ctx) => { ctx.status = (await publish(ctx.request.body)) ? 201 : 503; });';

    expect(strictRulesIn(withCaller(handler, route))).toEqual([REUSED]);
  });

  it('is one if the route exits because of it', () => {
    expect(strictRulesIn(withCaller('', inRoute('res.sendStatus(503); process.exit(1);')))).toEqual([]);
  });
});

describe("a stream's error", () => {
  const WRITE = `(chunk, encoding, done) { try { ${transaction()} done(); } catch (error) { done(error); } }`;
  const IMPORTS = `import { Writable } from 'node:stream'; import { pipeline } from 'node:stream/promises';
    import express from 'express';`;
  const inRoute = (body: string): string =>
    `express().post('/', async (req, res) => { ${body} res.end(); });`;

  describe.each([
    ['options', '', `new Writable({ async write${WRITE} })`],
    ['a factory', `const sink = () => new Writable({ async write${WRITE} });`, 'sink()'],
    ['a class', `class Sink extends Writable { async _write${WRITE} }`, 'new Sink()'],
  ])('with %s', (_, declaration, sink) => {
    it('ends only the stream of one request', () => {
      const route = inRoute(`await pipeline(req, ${sink}); await producer.send({ topic: 'log', messages });`);

      expect(strictRulesIn(`${IMPORTS} ${SHARED_PRODUCER} ${declaration} ${route}`)).toEqual([KEPT]);
    });

    it('stops the calls if the stream is the only one', () => {
      expect(
        strictRulesIn(`${IMPORTS} ${SHARED_PRODUCER} ${declaration} await pipeline(process.stdin, ${sink});`),
      ).toEqual([]);
    });
  });

  it('knownMiss: is taken to stop the calls if the route only creates a class, because that route is skipped', () => {
    const route = inRoute('await pipeline(req, new Sink());');

    expect(
      strictRulesIn(
        `${IMPORTS} ${SHARED_PRODUCER} class Sink extends Writable { async _write${WRITE} } ${route}`,
      ),
    ).toEqual([]);
  });

  it('needs no recovery if the request has its own producer', () => {
    const route = inRoute(`const producer = make(); await producer.connect();
      try { await pipeline(req, new Writable({ async write${WRITE} })); } finally { await producer.disconnect(); }`);

    expect(strictRulesIn(`${IMPORTS} ${KAFKAJS} ${route}`)).toEqual([]);
  });

  it.each([
    ['await load().catch(() => process.exit(1));', []],
    ['export const reload = load;', [KEPT]],
  ])('reaches the caller from the last function of a pipeline, before `%s`', (caller, rules) => {
    const load = `async function load() {
      await pipeline(source(), async (rows) => { for await (const messages of rows) { ${transaction()} } });
    }`;

    expect(strictRulesIn(`${IMPORTS} ${SHARED_PRODUCER} ${load} ${caller}`)).toEqual(rules);
  });
});

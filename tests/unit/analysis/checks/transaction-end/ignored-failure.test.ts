import { describe, expect, it } from 'vitest';
import plugin from '../../../../../src/index.ts';
import { lint } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { QUEUED_PUBLISHER } from '../../../../harness/publisher-program.ts';
import { HERE, twins } from '../../../../harness/twins.ts';
import { exported, LOG, logged, PRELUDE, verdictOf, WARNING } from './receipt-programs.ts';

describe('an entry point', () => {
  const handled = (handler: string, row = 'row'): string =>
    `try { await publish(${row}); } catch (error) { ${HERE} ${handler} }`;
  const route = (handler: string): string => `${PRELUDE}
express().post('/', async (request, response, next) => { ${handled(handler, 'request.body')} response.sendStatus(201); });`;
  const job = (handler: string): string => `${PRELUDE}
new Worker('rows', async (job) => { ${handled(handler, 'job.data')} });`;
  const callback = (handler: string): string => `${PRELUDE}
export async function write(row, callback) { ${handled(handler)} callback(null); }`;
  const koa = (handler: string): string => `${PRELUDE}
import Router from '@koa/router';
new Router().post('/', async (ctx) => { ctx.status = 202; ${handled(handler, 'ctx.request.body')} });`;
  const script = (handler: string): string => `${PRELUDE}
for (const row of await db.rows()) { ${handled(handler)} }
process.exitCode = failures > 0 ? 1 : 0;`;
  const endless = (handler: string): string => `${PRELUDE}
while (true) { const row = await db.pop(); ${handled(handler)} }`;

  it.each([
    twins('a route that passes the error on', route, LOG, 'return next(error);'),
    twins('a route that responds with an error', route, LOG, 'return response.sendStatus(503);'),
    twins('a route that assigns its status', koa, LOG, 'ctx.status = 503;'),
    twins('a job that fails', job, LOG, 'throw error;'),
    twins('a function that calls back with the error', callback, LOG, 'return callback(error);'),
    twins('a script that counts for its exit code', script, LOG, 'failures++;'),
    twins('an endless loop that stores the record', endless, LOG, 'await db.saveForRetry(row);'),
  ])('is accepted as %s, and not if it only logs', (_, ignoring = '', heeding = '') => {
    expect([verdictOf(ignoring), verdictOf(heeding)]).toEqual([[WARNING], []]);
  });
});

it('warns of a loop whose attempts run out, also if its duplicates are reported', () => {
  const rulesWith = (ending: string) =>
    lint(
      exported(
        'row',
        `for (let i = 0; i < 3; i++) { try { await publish(row); return; } catch (error) { ${LOG} } } ${ending}`,
      ),
      'a.js',
      'recommended',
    ).map(({ rule }) => rule);

  expect(rulesWith('')).toEqual(['no-replay-after-commit', 'no-ignored-failure']);
  expect(rulesWith("throw new Error('Failed');")).toEqual(['no-replay-after-commit']);
});

describe('whatever else a route or a job does', () => {
  const job = (body: string): string => `${PRELUDE}\nnew Worker('rows', async (job) => { ${body} });`;
  const route = (body: string): string =>
    `${PRELUDE}\nexpress().post('/', async (request, response) => { ${body} response.sendStatus(202); });`;

  const withCarts = (method: string, body: string): string =>
    `const carts = new Map(); export const add = (cart) => carts.set(cart.id, cart);
    ${route(body).replace('.post(', `.${method}(`)}`;

  const controller = (answer: string): string =>
    exported('req, res', `${logged('req.params.id')} ${answer};`);
  const command = (start: string): string =>
    exported('req, res', `${start} ${logged('req.user.id')} res.sendStatus(202);`);

  it.each([
    'res.sendStatus(204)',
    'res.status(200).end()',
    'res.status(204); res.end()',
    'res.json({})',
    'res.status(201).json({ orderId: req.params.id })',
    'res.json({ received: true })',
    'res.json({ ok: true })',
    'res.json({ ok: true, requestId: req.id, queuedAt: Date.now() })',
    "res.json({ id: req.params.id, status: 'cancelled' })",
    'res.send(`Order ${req.params.id} cancelled`)',
    'res.sendFile(req.params.id)',
    'res.write(db.pages[req.params.id]); res.end()',
    'res.status(304).end()',
    'res.json({ success: true, product: req.product })',
    "res.json({ variant: db.isEven(req.params.id) ? 'a' : 'b' })",
    'res.json({ enabled: db.flags[req.params.id] ?? false })',
    'if (!req.report.url) return res.sendStatus(202); res.json(req.report)',
    'res.json({ ok: true, by: req.user.name })',
  ])('warns of a controller that answers with %s', (answer) => {
    expect(verdictOf(controller(answer))).toEqual([WARNING]);
  });

  it.each([
    'db.invariant(req.user);',
    'db.validationResult(req).throw();',
    "db.countRequest('cancel');",
    'db.ensureAdmin(req.user);',
    'db.requireRole(req.user);',
    'if (!(await db.canCancel(req.user))) return res.sendStatus(403);',
    'await req.jwtVerify();',
    "res.cookie('visitor', req.id);",
    'await req.user.save();',
    "await req.db.query('DELETE FROM sessions');",
  ])('warns of a command after %s', (start) => {
    expect(verdictOf(command(start))).toEqual([WARNING]);
  });

  it.each([
    [
      'an eviction',
      withCarts('delete', `${logged('request.params.cart')} carts.delete(request.params.cart);`),
    ],
    [
      'a deletion from a Map',
      withCarts('delete', `carts.delete(request.params.cart); ${logged('request.params.cart')}`),
    ],
    ['the method GET', route(logged('request.query.index')).replace('.post(', '.get(')],
    ['a middleware', route(logged('request.file.path')).replace("'/',", "'/', db.upload.single('file'),")],
  ])('warns of a route with %s', (_, code) => {
    expect(verdictOf(code)).toEqual([WARNING]);
  });

  // knownMiss: the comparison of two paths ends at the next begin, so only the last handler is reported.
  it.each([
    command(logged("'hit'")),
    exported('req, res', `${logged('req.user.id')} ${logged("'hit'")} res.sendStatus(202);`),
  ])('warns only once of two logged transactions (%#)', (code) => {
    expect(verdictOf(code)).toEqual([WARNING]);
  });

  it.each([
    twins(
      'a response of a route that does not wait for its check',
      (wait) => route(`${wait}db.verifyEmail(request.body); ${logged('JSON.stringify(request.body)')}`),
      '',
      'await ',
    ),
    twins(
      'a response of a route that waits for its parsed body',
      (name) =>
        route(
          `const body = await db.${name}(request.body); ${logged('JSON.stringify(request.body)')} console.info(body);`,
        ),
      'validateAsync',
      'claimCoupon',
    ),
    twins(
      'a response of a route that only validates',
      (name) => route(`db.${name}(request.body); ${logged('JSON.stringify(request.body)')}`),
      'verifySignature',
      'enqueue',
    ),
    twins(
      'a job that loads its record by an id',
      (key) => job(`const found = await db.find(job.data.${key}); ${logged('JSON.stringify(found)')}`),
      'orderId',
      'warehouse',
    ),
    twins(
      'a job that only prepares its record',
      (name) => job(`const result = await db.${name}(job.data); ${logged('JSON.stringify(result)')}`),
      'enrich',
      'placeOrder',
    ),
    twins(
      'a response to a request whose body is forwarded',
      (part) => route(`db.warmCache(); ${logged(`JSON.stringify({ name: request.${part}.name })`)}`),
      'body',
      'query',
    ),
    twins(
      'a response that promises work, if no background job starts',
      (work) => exported('req, res', `${work} ${logged('req.user.id')} res.sendStatus(202);`),
      'db.checkRole(req.user);',
      'void db.rebuildIndex();',
    ),
    twins(
      'a response without content, if no session ends',
      (work) => exported('req, res', `${work} ${logged('req.user.id')} res.json({ sent: true });`),
      '',
      "res.clearCookie('sid');",
    ),
    twins(
      'a response after a record for each member of a group',
      (work) =>
        route(
          `for (const user of await db.findMembers(request.params.id)) { ${work} ${logged('user.email')} }`,
        ),
      '',
      'await db.sendMail(user);',
    ),
    twins(
      'a returned response without content',
      (answer) => `${PRELUDE}
        import Fastify from 'fastify';
        Fastify().post('/', async (request) => { ${logged('request.user.id')} return ${answer}; });`,
      '{ ok: true }',
      '{ id: request.user.id }',
    ),
    twins(
      'a response to a command that has only a path',
      (method) =>
        route(logged('JSON.stringify({ id: request.params.id })'))
          .replace('.post(', `.${method}(`)
          .replace('202', '204'),
      'post',
      'get',
    ),
    twins(
      'a response of a route that stores nothing',
      (work) => `const carts = new Map(); ${route(`${work} ${logged('JSON.stringify(request.body)')}`)}`,
      '',
      'carts.set(request.body.id, request.body);',
    ),
    twins(
      'a response of a route that deletes nothing',
      (work) => withCarts('delete', `${work} ${logged('request.params.cart')}`),
      '',
      'await db.remove(request.params.cart);',
    ),
    twins(
      'a response of a route that only cleans up',
      (work) => withCarts('post', `${logged('JSON.stringify(request.body)')} ${work}`),
      'carts.delete(request.body.id);',
      'carts.set(request.body.id, request.body);',
    ),
    twins(
      'a response to a command whose method is an option',
      (method) => `${PRELUDE}
        import Fastify from 'fastify';
        Fastify().route({ method: '${method}', url: '/:id', handler: async (request, reply) => {
          ${logged('request.params.id')}
          return reply.code(204).send();
        } });`,
      'POST',
      'GET',
    ),
    twins(
      'a response to a command that loads its record by its path',
      (answer) =>
        exported(
          'req, res',
          `const order = await db.findById(req.params.id); ${logged('JSON.stringify({ to: order.address })')} res.${answer};`,
        ),
      'sendStatus(204)',
      'json(order)',
    ),
    twins(
      'a response of a controller that accepts its path',
      (answer) => exported('req, res', `${logged('req.params.id')} res.${answer};`),
      "status(202).json({ state: 'queued' })",
      'download(req.params.id)',
    ),
  ])('warns of %s, and of its twin', (_, first = '', second = '') => {
    expect([verdictOf(first), verdictOf(second)]).toEqual([[WARNING], [WARNING]]);
  });

  it('warns of the eviction of a user who was just updated', () => {
    const update = `const user = await db.update(request.body); ${logged('JSON.stringify(user)')}`;

    expect(verdictOf(route(`${update} await db.del(user.id);`))).toEqual([WARNING]);
  });
});

// knownMiss: with kafkajs, a failed `connect()` is no error of a transaction, so it has no commit to compare.
it.fails('reports a job that completes after a failed `connect()`', () => {
  const code = `${PRELUDE}
    new Worker('rows', async (job) => {
      const fresh = make();
      try { await fresh.connect(); } catch (error) { ${LOG} return; }
      try {
        const tx = await fresh.transaction();
        await tx.send({ topic: 't', messages: [{ value: job.data }] });
        await tx.commit();
      } finally { await fresh.disconnect(); }
    });`;

  expect(verdictOf(code)).toEqual([WARNING]);
});

it.each([
  [
    'a timer that logs a failed snapshot',
    `setInterval(async () => { await publish(await db.snapshot()).catch(console.error); }, 1000);`,
  ],
  [
    'a route that does not wait for its event',
    "express().post('/', (request, response) => { publish(request.body).catch(console.error); response.sendStatus(202); });",
  ],
  [
    'a route that does not wait for a helper that logs',
    `async function announce(row) { try { await publish(row); } catch (error) { ${LOG} } }
    express().post('/', (request, response) => { void announce(request.body); response.sendStatus(202); });`,
  ],
  [
    'a repeatable job that logs a failed snapshot',
    "new Worker('snapshots', async () => { await publish(await db.snapshot()).catch(console.error); });",
  ],
  [
    'a route that responds with the result of other work',
    `express().post('/login', async (request, response) => {
      const session = await db.logIn(request.body);
      await publish({ text: session.user }).catch(console.error);
      response.json(session);
    });`,
  ],
  [
    'a route that responds with what it has found',
    `express().get('/', async (request, response) => {
      const order = await db.find(request.params.id);
      await publish(order).catch(console.error);
      response.json(order);
    });`,
  ],
  [
    'a route that reads the result of its update',
    `express().put('/', async (request, response) => {
      const user = await db.updateUser(request.body);
      await publish({ text: user.id }).catch(console.error);
      response.sendStatus(204);
    });`,
  ],
  [
    'a job that reads the result of sending a mail',
    `new Worker('mail', async (job) => {
      const { messageId } = await db.mailer.sendMail(job.data);
      await publish({ text: messageId }).catch(console.error);
    });`,
  ],
  ...['sendStatus(404)', "status(401).json({ error: 'denied' })", 'redirect(request.query.to)'].map(
    (answer) => [
      `a route that answers with ${answer}`,
      `express().get('/', async (request, response) => {
      await publish(request.body).catch(console.error);
      response.${answer};
    });`,
    ],
  ),
  [
    'a route that has deleted a session',
    `express().post('/logout', async (request, response) => {
      await db.endSession(request.body);
      await publish(request.body).catch(console.error);
      response.sendStatus(204);
    });`,
  ],
  [
    'a job that reports its progress',
    "new Worker('images', async ({ data }) => { await publish(data).catch(console.error); await db.upload(data.id); });",
  ],
  [
    'a route that has responded before',
    "express().post('/', async (request, response) => { response.sendStatus(202); await publish(request.body).catch(console.error); });",
  ],
])('warns once of %s', (_, code) => {
  expect(verdictOf(`${PRELUDE}\n${code}`)).toEqual([WARNING]);
});

it.each([
  [
    'calls that wait in the queue at the same time',
    'await Promise.all((await db.unsent()).map(async (row) => { await publish(row); await db.markSent(row); }));',
  ],
  [
    'a route that shows the error in its page',
    `express().post('/', async (request, response) => {
      try { await publish(request.body); } catch (error) { response.locals.error = error; }
      response.render('order');
    });`,
  ],
  [
    'a relay that marks the rows that were sent',
    `const sent = [];
    for (const row of await db.unsent()) { try { await publish(row); sent.push(row.id); } catch (error) { ${LOG} } }
    await db.markSent(sent);`,
  ],
  [
    'a relay that returns its result',
    `express().post('/', async (request, response) => {
      let isPublished = true;
      try { await publish(request.body); } catch { isPublished = false; }
      response.json({ isPublished });
    });`,
  ],
  [
    'a function that returns its counts',
    `export async function run(rows) {
      let failures = 0;
      for (const row of rows) try { await publish(row); } catch { failures++; }
      return { failures };
    }`,
  ],
  [
    'a loop that keeps its batch until a commit',
    `let batch = [];
    for await (const row of db.stream()) {
      batch.push(row.text);
      try { await publish({ text: batch.join() }); batch = []; } catch (error) { ${LOG} }
    }`,
  ],
  [
    'a timer that moves its position only after a commit',
    `let since = 0;
    setInterval(async () => {
      const now = Date.now(), changes = await db.changesAfter(since);
      try { await publish(changes); since = now; } catch (error) { ${LOG} }
    }, 1000);`,
  ],
  [
    'a loop that turns its page only after a commit',
    `for (let page = 0; ; ) {
      const rows = await db.load(page);
      try { await publish(rows); page++; } catch (error) { ${LOG} }
    }`,
  ],
  [
    "a failure that rolls back a database's transaction",
    `for (;;) await db.transaction(async (trx) => { await publish(await trx.takeRow()); }).catch(console.error);`,
  ],
  [
    'a loop that receives and deletes with the same method',
    `for (;;) {
      const row = await db.send(new db.Receive());
      try { await publish(row); await db.send(new db.Delete(row)); } catch (error) { ${LOG} }
    }`,
  ],
])('accepts %s', (_, code) => {
  expect(verdictOf(`${PRELUDE}\n${code}`)).toEqual([]);
});

// knownFalse: after a failure that replaces the producer, a flag is taken to belong to that clean-up.
it.fails('accepts a timer that sets a flag to publish its state again', () => {
  const code = `${PRELUDE}
    let isDirty = true;
    setInterval(async () => {
      if (!isDirty) return;
      isDirty = false;
      try { await publish(await db.state()); } catch { isDirty = true; }
    }, 1000);`;

  expect(verdictOf(code)).toEqual([]);
});

it('blames the handler that drops the failure, and not one that logs a later error', () => {
  const code = `${PRELUDE}
    async function handle(row) {
      try { await publish(row); } catch (error) { ${LOG} }
      if (!(await db.open(row))) throw new Error('closed');
    }
    while (true) for (const row of await db.rows()) await handle(row).catch(console.error);`;

  expect(lint(code, 'program.js', 'recommended')).toMatchObject([{ rule: WARNING, line: 16 }]);
});

it('leaves a poll loop that commits its offsets to the rule about rewinds', () => {
  const code = `import { KafkaProducer, TransactionAbortableException } from '@shop/bus';
    export async function copy(reader) {
      const writer = new KafkaProducer({ 'transactional.id': 'copy-0' });
      await writer.initTransactions();
      for (let mustRewind = false; ; ) {
        const batch = await reader.poll(100);
        try {
          writer.beginTransaction();
          for (const item of batch) await writer.send({ topic: 'copies', value: item.value });
          await writer.sendOffsetsToTransaction(batch.nextOffsets(), 'copy');
          await writer.commitTransaction();
        } catch (error) {
          if (!(error instanceof TransactionAbortableException)) throw error;
          await writer.abortTransaction();
          mustRewind = true;
        }
      }
    }`;

  expect(verdictOf(code)).toEqual([]);
});

describe('across files', () => {
  const HIDING = `try { await publish(row); } catch (error) { ${LOG} }`;
  const WITH_STATUS = `try { await publish(row); return true; } catch (error) { ${LOG} return false; }`;
  const route = (body: string): string =>
    `express().post('/', async ({ body: row }, response) => { ${body} });`;

  function warnedFiles(ship: string, caller: string): string[] {
    const files = {
      'bus.js': `${QUEUED_PUBLISHER}\nexport async function ship(row) { ${ship} }`,
      'app.js': `import express from 'express'; import { db } from 'acme'; import { ship } from './bus.js';\n${caller}`,
    };
    const project = new TestProject(files, plugin.configs.recommended);
    return Object.keys(files).flatMap((file) => project.lint(file).map((rule) => `${file} ${rule}`));
  }

  it.each([
    ['a publisher without callers', HIDING, '', 'bus.js'],
    ['a publisher with two callers', HIDING, route('await ship(row); response.end();').repeat(2), 'bus.js'],
    [
      "a caller's handler",
      'await publish(row);',
      route('await ship(row).catch(console.error); response.end();'),
      'app.js',
    ],
    [
      'a call that is not awaited',
      'await publish(row);',
      route('ship(row).catch(console.error); response.end();'),
      'app.js',
    ],
    ['a discarded status', WITH_STATUS, route('await ship(row); response.end();'), 'app.js'],
    [
      'a status that a route only logs',
      WITH_STATUS,
      route("if (!(await ship(row))) console.warn('lost'); response.end();"),
      'app.js',
    ],
    [
      'a status that an exported function only logs',
      WITH_STATUS,
      "export async function run(row) { if (!(await ship(row))) console.warn('not sent'); }",
      'app.js',
    ],
    [
      'a publisher whose caller has other work and a receipt',
      HIDING,
      'for (const row of await db.rows()) { await db.archive(row); await ship(row); await db.markSent(row); }',
      'bus.js',
    ],
  ])('warns once of %s', (_, ship, caller, file) => {
    expect(warnedFiles(ship, caller)).toEqual([`${file} ${WARNING}`]);
  });

  it.each([
    '',
    route('response.sendStatus((await ship(row)) ? 202 : 503);'),
    'for (const row of await db.rows()) if (!(await ship(row))) break;',
    `async function step(row) { if (!(await ship(row))) return false; return true; }
    for (const row of await db.rows()) if (!(await step(row))) break;`,
    "export async function run(row) { if (!(await ship(row))) throw new Error('not sent'); }",
    'export async function run(row) { if (!(await ship(row))) return false; return true; }',
  ])('accepts a status with the caller `%s`', (caller) => {
    expect(warnedFiles(WITH_STATUS, caller)).toEqual([]);
  });
});

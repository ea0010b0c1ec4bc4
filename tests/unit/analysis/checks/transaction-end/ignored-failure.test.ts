import { describe, expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { QUEUED_PUBLISHER } from '../../../../harness/publisher-program.ts';
import { fixesAndSuggestionsOf, messageTextsOf } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const RULE = 'require-transaction-end';
const PRELUDE = `${QUEUED_PUBLISHER}
import express from 'express'; import { Worker } from 'bullmq'; import { alerts, channel, db } from 'acme';
let failures = 0, lastError;`;

const relay = (handler: string, receipt = 'await db.markSent(row.id);'): string => `${PRELUDE}
for (const row of await db.unsent()) {
  try { await publish(row); } catch (error) { ${HERE} ${handler} }
  ${receipt}
}`;
const LOG = 'console.error(error);';

describe('a relay', () => {
  it.each([
    '',
    LOG,
    'failures++;',
    'lastError = error;',
    'await alerts.send(`cannot send row ${row.id}`);',
    `${LOG} await new Promise((resolve) => setTimeout(resolve, 100));`,
  ])('is reported if it marks the row after `%s`', (handler) => {
    expect(rulesIn(relay(handler))).toEqual([RULE]);
  });

  it.each([
    'throw error;',
    `${LOG} continue;`,
    `${LOG} break;`,
    'process.exit(1);',
    'await db.saveForRetry(row);',
    'await db.park(row.id, error.message);',
    'row.hasFailed = true;',
    "await db.setStatus(row.id, 'failed');",
    'await db.failureLog.create({ row, error });',
  ])('is accepted if its handler does `%s`', (handler) => {
    expect(rulesIn(relay(handler))).toEqual([]);
  });

  it.each([
    'await db.markSent(row);',
    "await db.query('DELETE FROM outbox WHERE id = $1', [row.id]);",
    'await db.outbox.update({ where: { id: row.id }, data: { sentAt: new Date() } });',
    'await row.destroy();',
    "await db.set('cursor', row.id);",
    'const count = await db.markSent(row); console.info(count);',
    "await db('events').where({ id: row.id }).update({ sent: true });",
    'await db.update(db.events).set({ publishedAt: new Date() }).where(db.eq(db.events.id, row.id));',
    'await db.sql`UPDATE events SET sent = true WHERE id = ${row.id}`;',
    'row.sentAt = new Date(); await row.save();',
    "await db.query('UPDATE events SET status = $1 WHERE id = $2', ['sent', row.id]);",
    'await db.update(row.id, { status: db.Status.SENT });',
    'await db.update(row.id, { status: db.Status.Sent });',
    'await db.history.insert(row); await db.delete(row.id);',
    'await db.findByIdAndUpdate(row.id, { sent: true });',
    'await db.markComplete(row.id);',
    'await db.set(process.env.CURSOR_KEY, row.id);',
    "await db.set('lastSync', row.updatedAt);",
    'await db.send(new db.DeleteMessageCommand({ ReceiptHandle: row.handle }));',
    "await db.markSent(row); await publish({ text: 'audit' });",
  ])('gives a receipt with `%s`', (receipt) => {
    expect(rulesIn(relay(LOG, receipt))).toEqual([RULE]);
  });

  it.each([
    '',
    'console.info(row.id);',
    'await db.touch();',
    'await channel.handle(row);',
    'await db.history.insert(row);',
    "await db.set('latest', JSON.stringify(row));",
    'await db.locks.release(row.id);',
    'await db.instanceToInstance(row);',
    'await db.runs.finish(row.id);',
    'await row.refresh();',
    "await db.setex('latest', 900, JSON.stringify(row));",
    'await db.messages.create({ id: row.id, sentAt: new Date() });',
    "await db.query('UPDATE jobs SET tries = tries + 1 WHERE id = $1 AND NOT sent', [row.id]);",
    "channel.emit('published', row);",
    'const details = await db.load(row.id); console.info(details);',
  ])('gives no receipt with `%s`', (call) => {
    expect(rulesIn(relay(LOG, call))).toEqual([]);
  });

  it('is told to take a receipt out of its `finally`', () => {
    expect(messageTextsOf(relay(LOG, 'finally { await db.markSent(row); }'))).toEqual([
      expect.stringContaining('Move that call from the `finally` to the end of the `try`.'),
    ]);
  });

  it('is reported if it rethrows, and its `finally` marks the row', () => {
    expect(rulesIn(relay('throw error;', 'finally { await db.markSent(row); }'))).toEqual([RULE]);
  });

  it('may delete a file in its `finally` if it rethrows', () => {
    expect(rulesIn(relay('throw error;', 'finally { await db.unlink(row.path); }'))).toEqual([]);
  });

  it("is reported behind the recipe's queue", () => {
    const code = relay(LOG).replace('tail = result.catch(() => {});', 'tail = Promise.allSettled([result]);');

    expect(code).toContain('allSettled');
    expect(rulesIn(code)).toEqual([RULE]);
  });

  it("is reported if its rows come from a repository's `find()`", () => {
    expect(rulesIn(relay(LOG).replace('db.unsent()', 'db.find({ where: { sent: false } })'))).toEqual([RULE]);
  });

  it('is reported if it rethrows all errors but those of the begin', () => {
    const code = `${PRELUDE}
      for (const row of await db.unsent()) {
        const fresh = make();
        await fresh.connect();
        try {
          const tx = await fresh.transaction().catch(console.error);
          if (tx) { await tx.send({ topic: 't', messages: [{ value: row.text }] }); await tx.commit(); }
        } finally { await fresh.disconnect(); }
        await db.markSent(row);
      }`;

    expect(rulesIn(code)).toEqual([RULE]);
  });

  it('is told to use one transaction only if its receipt is for the whole loop', () => {
    const batch = `${PRELUDE}
      while (await db.hasRows()) {
        const rows = await db.unsent();
        for (const row of rows) await publish(row).catch(console.error);
        await db.markSent(rows);
      }`;
    const advice = 'Use one transaction for the whole loop, or a retry sends its earlier records again.';

    expect(messageTextsOf(batch)).toEqual([expect.stringContaining(advice)]);
    expect(messageTextsOf(relay(LOG))).toEqual([expect.not.stringContaining(advice)]);
  });

  it('is told the receipt, and gets no fix', () => {
    expect(messageTextsOf(relay(LOG))).toEqual([
      expect.stringMatching(
        /^After this handler gets an error from `commit\(\)` \(line 8\), `markSent\(\)` on line 17 runs as if the records were committed\. After a failure, do not call `markSent\(\)`, so that the records are read again \(readers must skip duplicates\)\.$/,
      ),
    ]);
    expect(fixesAndSuggestionsOf(relay(LOG))).toEqual([]);
  });
});

describe('a status', () => {
  const program = (use: string): string => `${PRELUDE}
async function ship(row) {
  try { await publish(row); return 'sent'; } catch (error) { ${HERE} ${LOG} return 'failed'; }
}
for (const row of await db.unsent()) { ${use} }`;
  const discarded = 'await ship(row); await db.markSent(row);';

  itTellsApart(RULE, [
    twins(
      'one that is not tested',
      program,
      discarded,
      "if ((await ship(row)) === 'sent') await db.markSent(row);",
    ),
    twins('one that is not stored', program, discarded, 'await db.mark(row, await ship(row));'),
  ]);
});

describe('the results of several calls', () => {
  const program = (body: string): string => `${PRELUDE}
async function ship(row) { try { await publish(row); return true; } catch (error) { ${LOG} return false; } }
const rows = await db.unsent();
${body}`;

  it.each([
    'const results = await Promise.all(rows.map(ship)); await db.markSent(rows.filter((_, index) => results[index]));',
    'const results = []; for (const row of rows) results.push(await ship(row)); await db.markSent(rows.filter((_, index) => results[index]));',
    'const ids = await Promise.all(rows.map(async (row) => ((await ship(row)) ? row.id : null))); await db.markSent(ids.filter(Boolean));',
    "const results = await Promise.allSettled(rows.map(publish)); await db.markSent(rows.filter((_, index) => results[index].status === 'fulfilled'));",
  ])('may decide the receipt: `%s`', (body) => {
    expect(rulesIn(program(body))).toEqual([]);
  });

  it('decide nothing if they are discarded', () => {
    expect(rulesIn(program('await Promise.all(rows.map(ship)); await db.markSent(rows);'))).toEqual([RULE]);
  });

  it('decide nothing if they are only settled', () => {
    const code = program(
      'for (const row of rows) { await Promise.allSettled([publish(row)]); await db.markSent(row); }',
    );

    expect(messageTextsOf(code)).toEqual([
      expect.stringContaining('Read the results, and confirm the records only up to'),
    ]);
  });

  // knownMiss: in the model's loop, the path on which all succeed is joined with one that has caught an
  // error.
  it.fails('decide nothing if all are settled at once', () => {
    const code = program('await Promise.allSettled(rows.map(publish)); await db.markSent(rows);');

    expect(rulesIn(code)).toEqual([RULE]);
  });
});

describe('other receipts', () => {
  const handled = (handler: string, row = 'row'): string =>
    `try { await publish(${row}); } catch (error) { ${HERE} ${handler} }`;
  const route = (handler: string): string => `${PRELUDE}
express().post('/', async (request, response, next) => { ${handled(handler, 'request.body')} response.sendStatus(201); });`;
  const job = (handler: string): string => `${PRELUDE}
new Worker('rows', async (job) => { ${handled(handler, 'job.data')} });`;
  const bridge = (handler: string): string => `${PRELUDE}
channel.consume('rows', async (message) => { ${handled(handler, 'JSON.parse(message.content)')} channel.ack(message); });`;
  const callback = (handler: string): string => `${PRELUDE}
export async function write(row, callback) { ${handled(handler)} callback(null); }`;
  const attempts = (ending: string): string => `${PRELUDE}
import { backup } from 'acme-backup';
export async function ship(row) {
  await publish(row).catch((error) => { ${HERE} ${ending} });
  await db.saveCursor(row.id);
}`;

  itTellsApart(RULE, [
    twins("a route's response", route, LOG, 'return next(error);'),
    twins('a response without a status of its own', route, LOG, 'return response.sendStatus(503);'),
    twins('a job that completes', job, LOG, 'throw error;'),
    twins('an acknowledgement', bridge, LOG, 'return channel.nack(message);'),
    twins('a callback that gets no error', callback, LOG, 'return callback(error);'),
    twins('a cursor after a `catch()`', attempts, LOG, 'return backup.write(row);'),
  ]);

  it.each([
    [
      route,
      'the route responds as if the records were committed. After a failure, respond with an error status instead (readers must skip duplicates).',
    ],
    [
      job,
      'is acknowledged as if the records were committed. After a failure, make the job fail: throw an error from its function (readers must skip duplicates).',
    ],
    [
      bridge,
      'After a failure, do not call `ack()`: nack the message, so that it is delivered again (readers must skip duplicates).',
    ],
    [callback, 'After a failure, call `callback()` with an error instead (readers must skip duplicates).'],
    [
      attempts,
      'After a failure, do not call `saveCursor()`, and go on to no later record: read again from the last saved position, now or in the next run (readers must skip duplicates).',
    ],
  ])('get a help for their entry point (%#)', (program, text) => {
    expect(messageTextsOf(program(LOG)).map((message) => message.slice(-text.length))).toEqual([text]);
  });

  it('ask a handler in a helper for a status, because a rethrow would block a queue', () => {
    const code = `${PRELUDE}
      let last = Promise.resolve();
      const enqueue = (row) => (last = last.then(() => transact(row)).catch((error) => { ${LOG} }));
      express().post('/', async (request, response) => { await enqueue(request.body); response.sendStatus(201); });`;

    expect(messageTextsOf(code)).toEqual([
      expect.stringMatching(
        /error status instead .*\. Tell the caller: return `false` from the handler, and `true` after a success\.$/,
      ),
    ]);
  });
});

describe('records that may only describe their input', () => {
  const logged = (text: string): string =>
    `try { await publish({ text: ${text} }); } catch (error) { ${HERE} ${LOG} }`;
  const loop = (body: string): string => `${PRELUDE}\nfor (const row of await db.rows()) { ${body} }`;
  const EVENT = "JSON.stringify({ type: 'handled', id: row.id })";
  const job = (body: string): string => `${PRELUDE}\nnew Worker('rows', async (job) => { ${body} });`;
  const route = (body: string): string =>
    `${PRELUDE}\nexpress().post('/', async (request, response) => { ${body} response.sendStatus(202); });`;

  const withCarts = (method: string, body: string): string =>
    `const carts = new Map(); export const add = (cart) => carts.set(cart.id, cart);
    ${route(body).replace('.post(', `.${method}(`)}`;

  const exported = (parameters: string, body: string): string =>
    `${PRELUDE}\nexport async function run(${parameters}) { ${body} }`;

  it('reports a DELETE route that drops its record and evicts from a cache', () => {
    const code = withCarts('delete', `${logged('request.params.cart')} carts.delete(request.params.cart);`);

    expect(rulesIn(code)).toEqual([RULE]);
  });

  // knownFalse: the deletion looks like an eviction from a cache, and missing that would lose records.
  it.fails('accepts a DELETE route whose work is a deletion from a Map', () => {
    const code = withCarts('delete', `carts.delete(request.params.cart); ${logged('request.params.cart')}`);

    expect(rulesIn(code)).toEqual([]);
  });

  const controller = (answer: string): string =>
    exported('req, res', `${logged('req.params.id')} ${answer};`);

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
  ])('reports a controller that answers a command in its path with %s', (answer) => {
    expect(rulesIn(controller(answer))).toEqual([RULE]);
  });

  it.each([
    'res.sendFile(req.params.id)',
    'res.write(db.pages[req.params.id]); res.end()',
    'res.status(304).end()',
    'res.json({ success: true, product: req.product })',
    "res.json({ variant: db.isEven(req.params.id) ? 'a' : 'b' })",
    'res.json({ enabled: db.flags[req.params.id] ?? false })',
  ])('accepts a controller that counts a view and answers with %s', (answer) => {
    expect(rulesIn(controller(answer))).toEqual([]);
  });

  const command = (start: string): string =>
    exported('req, res', `${start} ${logged('req.user.id')} res.sendStatus(202);`);

  it.each(['db.invariant(req.user);', 'db.validationResult(req).throw();'])(
    'reports a lost command after %s',
    (start) => {
      expect(rulesIn(command(start))).toEqual([RULE]);
    },
  );

  // knownMiss: a package's function is not read. It counts as another effect, so the record is taken to be
  // best-effort.
  it.fails.each([
    "db.countRequest('cancel');",
    'db.ensureAdmin(req.user);',
    'db.requireRole(req.user);',
    'if (!(await db.canCancel(req.user))) return res.sendStatus(403);',
    'await req.jwtVerify();',
    "res.cookie('visitor', req.id);",
  ])('reports a lost command after %s', (start) => {
    expect(rulesIn(command(start))).toEqual([RULE]);
  });

  // knownMiss: a GET route is not taken for a command.
  it.fails('reports a GET route that loses a command and answers 202', () => {
    expect(rulesIn(route(logged('request.query.index')).replace('.post(', '.get('))).toEqual([RULE]);
  });

  it('reports a lost command after another logged publish', () => {
    expect(rulesIn(command(logged("'hit'")))).toContain(RULE);
  });

  // knownMiss: the last transaction has no data from the request.
  it.fails('reports a lost command before a logged publish of a constant', () => {
    const code = exported('req, res', `${logged('req.user.id')} ${logged("'hit'")} res.sendStatus(202);`);

    expect(rulesIn(code)).toContain(RULE);
  });

  it.each(['await req.user.save();', "await req.db.query('DELETE FROM sessions');"])(
    'accepts a best-effort event after %s',
    (start) => {
      expect(rulesIn(command(start))).toEqual([]);
    },
  );

  // knownFalse: what a middleware does is not counted as work of the route.
  it.fails('accepts a best-effort event of a route whose middleware does the work', () => {
    const code = route(logged('request.file.path')).replace("'/',", "'/', db.upload.single('file'),");

    expect(rulesIn(code)).toEqual([]);
  });

  // knownFalse: without its method, the first response looks like that to a command.
  it.fails('accepts a controller that counts a poll and answers 202 while a report is pending', () => {
    const code = controller('if (!req.report.url) return res.sendStatus(202); res.json(req.report)');

    expect(rulesIn(code)).toEqual([]);
  });

  // knownMiss: without its method, this looks like a GET that counts a view and gives some content.
  it.fails('reports a controller that answers a command in its path with a calculated value', () => {
    expect(rulesIn(controller('res.json({ ok: true, by: req.user.name })'))).toEqual([RULE]);
  });

  // knownMiss: `hgetall` is not known to be a read, so it counts as other work.
  it.fails('reports a relay that picks the fields of a hash and then deletes its key', () => {
    const code = exported(
      'key',
      `const row = await db.hgetall(key); ${logged('JSON.stringify({ total: row.total })')} await db.del(key);`,
    );

    expect(rulesIn(code)).toEqual([RULE]);
  });

  // knownFalse: this looks like the step of a relay, which gets its row from a loop in another file.
  it.fails('accepts a function that announces its argument and then deletes it', () => {
    const code = exported(
      'draft',
      `${logged('JSON.stringify({ words: draft.words })')} await db.delete(draft.id);`,
    );

    expect(rulesIn(code)).toEqual([]);
  });

  // knownFalse: this looks like a relay that picks the fields of its row.
  it.fails('accepts the deletion of an expired row that is announced first', () => {
    const code = loop(
      `${logged("JSON.stringify({ type: 'expired', name: row.name })")} await db.remove(row.id);`,
    );

    expect(rulesIn(code)).toEqual([]);
  });

  // knownFalse: this looks like a relay that updates its row, and then marks it as processed.
  it.fails('accepts a job that is marked as done after its work, and announced with the whole row', () => {
    const code = loop(`await db.resize(row); ${logged('JSON.stringify(row)')} await db.markDone(row.id);`);

    expect(rulesIn(code)).toEqual([]);
  });

  itTellsApart(RULE, [
    twins(
      'a deletion of a row that is forwarded',
      (text) => loop(`${logged(text)} await db.remove(row.id);`),
      'JSON.stringify({ id: row.id, payload: row.payload })',
      EVENT,
    ),
    twins(
      'a deletion of a row whose fields are picked',
      (text) => loop(`${logged(text)} await db.remove(row.id);`),
      "JSON.stringify({ type: 'ordered', id: row.id, total: row.total })",
      EVENT,
    ),
    twins(
      'a deletion of a row of which more than ids are picked',
      (field) => loop(`${logged(`JSON.stringify({ id: row.id, ${field} })`)} await db.remove(row.id);`),
      'city: row.address.city',
      'userId: row.userId',
    ),
    twins(
      'a deletion of a row whose fields are picked, and that gets no other work',
      (work) => loop(`${work} ${logged('JSON.stringify({ total: row.total })')} await db.remove(row.id);`),
      '',
      'await db.refund(row);',
    ),
    twins(
      'a deletion of a file whose content is forwarded',
      (text) => loop(`const content = await db.readFile(row); ${logged(text)} await db.unlink(row);`),
      'content',
      "JSON.stringify({ type: 'archived', file: row })",
    ),
    twins(
      'a deletion of a file that is read without `await`',
      (text) =>
        loop(`const content = db.readFileSync(` + '`in/${row}`' + `); ${logged(text)} db.unlinkSync(row);`),
      'content',
      "JSON.stringify({ type: 'archived', file: row })",
    ),
    twins(
      'a deletion of an object that is read in two steps',
      (text) =>
        loop(
          `const object = await db.get(row.key); const content = await object.text(); ${logged(text)} await db.deleteObject(row.key);`,
        ),
      'content',
      "JSON.stringify({ type: 'archived', key: row.key })",
    ),
    twins(
      'a deletion of the next row',
      (text) =>
        `${PRELUDE}\nexport async function relay() { const row = await db.findFirst(); ${logged(text)} await db.delete(row.id); }`,
      'row.payload',
      EVENT,
    ),
    twins(
      'a mark that is not for a mail',
      (work) => loop(`${work} ${logged('JSON.stringify(row)')} await db.markSent(row.id);`),
      'await db.countAttempt(row.id);',
      'await db.mailer.sendMail(row);',
    ),
    twins(
      'an acknowledgement of a message that is also answered',
      (work) => loop(`${logged('JSON.stringify(row)')} ${work} channel.ack(row);`),
      "channel.sendToQueue(row.replyTo, 'ok');",
      'await db.sendSms(row);',
    ),
    twins(
      'a forwarded row that is marked as processed after another update',
      (text) =>
        loop(
          `await db.update(row.id, { status: 'processing' }); ${logged(text)} await db.update(row.id, { status: 'processed' });`,
        ),
      'row.payload',
      EVENT,
    ),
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
      'an acknowledgement that no other work precedes',
      (work) => loop(`${work} ${logged(EVENT)} channel.ack(row);`),
      '',
      'await db.mailer.sendMail(row);',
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
      'a deletion of an argument from the table of its tenant',
      (deletion) => exported('row', `${logged('JSON.stringify({ total: row.total })')} await ${deletion};`),
      'db.tenant(row.tenantId).pending.delete(row.id)',
      "db('accounts').where({ id: row.id }).del(['id'])",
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
      'a deletion of an argument whose fields are picked',
      (text) => exported('row', `${logged(text)} await db.delete(row.id);`),
      'JSON.stringify({ total: row.total })',
      EVENT,
    ),
    twins(
      'a deletion through a query of an argument that is forwarded',
      (text) => exported('row', `${logged(text)} await db('accounts').where({ id: row.id }).del();`),
      'row.payload',
      'JSON.stringify({ plan: row.plan })',
    ),
    twins(
      'a deletion of the next row of a database that is an argument',
      (text) =>
        exported('store', `const row = await store.findOne(); ${logged(text)} await store.del(row.id);`),
      'JSON.stringify({ total: row.total })',
      EVENT,
    ),
    twins(
      'a deletion of a file whose fields are picked',
      (text) =>
        exported(
          'file',
          `const row = JSON.parse(await db.readFile(file)); ${logged(text)} await db.unlink(file);`,
        ),
      'JSON.stringify({ total: row.total })',
      EVENT,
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
    twins(
      "a deletion of a row from a driver's cursor",
      (text) => `${PRELUDE}
        import { MongoClient } from 'mongodb';
        const pending = new MongoClient(process.env.URL).db().collection('pending');
        for await (const row of pending.find()) { ${logged(text)} await pending.deleteOne({ _id: row._id }); }`,
      'row.payload',
      EVENT,
    ),
  ]);

  it('accepts the eviction of a user who was just updated', () => {
    const update = `const user = await db.update(request.body); ${logged('JSON.stringify(user)')}`;

    expect(rulesIn(route(`${update} await db.del(user.id);`))).toEqual([]);
  });
});

it.each(['savePosition', 'setLastProcessed', 'setLastPublishedAt'])(
  'asks to go on to no later record after `%s()`',
  (name) => {
    expect(messageTextsOf(relay(LOG, `await db.${name}(row.id);`))).toEqual([
      expect.stringContaining('go on to no later record'),
    ]);
  },
);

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

  expect(rulesIn(code)).toEqual([RULE]);
});

it('accepts a long relay that requeues its failed rows, although paths are pruned', () => {
  const steps = Array.from(
    { length: 25 },
    (_, index) => `try { await db.step${index}(row.id); } catch (error) { ${LOG} }`,
  );
  const program = (ending: string): string => `${PRELUDE}
    export async function relay() {
      for (const row of await db.unsent()) {
        ${steps.join('\n')}
        let isSent = true;
        try { await publish(row); } catch (error) { isSent = false; }
        await db.markSent(row);
        ${ending}
      }
    }`;

  expect(rulesIn(program('if (!isSent) await db.requeue(row);'))).toEqual([]);
  expect(rulesIn(program(''))).toEqual([RULE]);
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
    'a route that has responded before',
    "express().post('/', async (request, response) => { response.sendStatus(202); await publish(request.body).catch(console.error); });",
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
])('accepts %s', (_, code) => {
  expect(rulesIn(`${PRELUDE}\n${code}`)).toEqual([]);
});

it('sees no late shutdown in a queued transaction that exits after its own failure', () => {
  const exiting = PRELUDE.replace('producer = undefined; throw error;', 'process.exit(1);');
  const code = `${exiting}
for (;;) {
  const rows = await db.unsent();
  await Promise.allSettled(rows.map(async (row) => { await publish(row); await db.markSent(row); }));
}`;

  expect(rulesIn(code)).toEqual([]);
});

describe('a receipt in another file', () => {
  const reportsWith = (handler: string, use: string): string[] => {
    const project = new TestProject({
      'bus.js': `${QUEUED_PUBLISHER}
export async function ship(row) { try { await publish(row); } catch (error) { ${handler} } }`,
      'relay.js': `import { db } from 'acme'; import { ship } from './bus.js';
export async function relay() { for (const row of await db.unsent()) { await ship(row); ${use} } }`,
    });
    return ['bus.js', 'relay.js'].flatMap((file) => project.lint(file));
  };

  it('is reported once', () => {
    expect(reportsWith(LOG, 'await db.markSent(row);')).toEqual([RULE]);
  });

  it('is accepted if the publisher rethrows', () => {
    expect(reportsWith('throw error;', 'await db.markSent(row);')).toEqual([]);
  });

  it('is needed for a report', () => {
    expect(reportsWith(LOG, '')).toEqual([]);
  });
});

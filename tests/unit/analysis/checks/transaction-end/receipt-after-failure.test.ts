import { describe, expect, it } from 'vitest';
import plugin from '../../../../../src/index.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { QUEUED_PUBLISHER } from '../../../../harness/publisher-program.ts';
import { fixesAndSuggestionsOf, messageTextsOf } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';
import { ERROR, exported, LOG, logged, PRELUDE, verdictOf, WARNING } from './receipt-programs.ts';

const relay = (handler: string, receipt = 'await db.markSent(row.id);'): string => `${PRELUDE}
for (const row of await db.unsent()) {
  try { await publish(row); } catch (error) { ${HERE} ${handler} }
  ${receipt}
}`;

describe('a relay', () => {
  it.each([
    '',
    LOG,
    'failures++;',
    'db.isConnected = false;',
    'await db.cleanUp();',
    'lastError = error;',
    'await alerts.send(`cannot send row ${row.id}`);',
    `${LOG} await new Promise((resolve) => setTimeout(resolve, 100));`,
  ])('is reported if it marks the row after `%s`', (handler) => {
    expect(verdictOf(relay(handler))).toEqual([ERROR]);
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
    expect(verdictOf(relay(handler))).toEqual([]);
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
    'await db.findByIdAndUpdate(row.id, { sent: true });',
    'await db.markComplete(row.id);',
    'await db.set(process.env.CURSOR_KEY, row.id);',
    "await db.set('lastSync', row.updatedAt);",
    'await db.send(new db.DeleteMessageCommand({ ReceiptHandle: row.handle }));',
    "await db.markSent(row); await publish({ text: 'audit' });",
  ])('gives a receipt with `%s`', (receipt) => {
    expect(verdictOf(relay(LOG, receipt))).toEqual([ERROR]);
  });

  it.each([
    '',
    'console.info(row.id);',
    'await db.touch();',
    'await db.history.insert(row); await db.delete(row.id);',
    'await db.claim(row); await db.markSent(row);',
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
  ])('gets only the warning with `%s`', (call) => {
    expect(verdictOf(relay(LOG, call))).toEqual([WARNING]);
  });

  it('is told to take a receipt out of its `finally`', () => {
    expect(messageTextsOf(relay(LOG, 'finally { await db.markSent(row); }'))).toEqual([
      expect.stringContaining('Move that call from the `finally` to the end of the `try`.'),
    ]);
  });

  it('is reported if it rethrows, and its `finally` marks the row', () => {
    expect(verdictOf(relay('throw error;', 'finally { await db.markSent(row); }'))).toEqual([ERROR]);
  });

  it.each(['finally', `catch (error) { ${LOG} throw error; } finally`])(
    'gets the warning if the row has other work, and `%s` marks it',
    (clauses) => {
      const step = `await db.archive(row); try { await publish(row); } ${clauses} { await db.markSent(row); }`;

      expect(verdictOf(`${PRELUDE}\nfor (const row of await db.unsent()) { ${step} }`)).toEqual([WARNING]);
    },
  );

  it('gets one warning if its `finally` acknowledges other work, and its caller logs the error', () => {
    const code = `${PRELUDE}
      async function handle(row) { await db.insert(row); try { await publish(row); } finally { channel.ack(row); } }
      channel.consume('rows', (row) => handle(row).catch(console.error));`;

    expect(verdictOf(code)).toEqual([WARNING]);
  });

  it.each([
    ['a flag that only a commit sets', 'db.isHealthy = true;', 'db.isHealthy = false;', 'markSent'],
    ['a clean-up before a deletion', '', 'await db.cleanUp();', 'delete'],
  ])('is not excused by %s', (_, afterCommit, handler, receipt) => {
    const code = relay(handler, `await db.${receipt}(row.id);`).replace(
      'await publish(row);',
      `$& ${afterCommit}`,
    );

    expect(verdictOf(code)).toEqual([ERROR]);
  });

  it('is reported if it loads its next rows with the position of the last ones', () => {
    const code = `${PRELUDE}
      for (let cursor = await db.loadCursor(); ; ) {
        const row = await db.rowAfter(cursor);
        await publish(row).catch(console.error);
        cursor = row.id;
        await db.saveCursor(cursor);
      }`;

    expect(verdictOf(code)).toEqual([ERROR]);
  });

  it('may delete a file in its `finally` if it rethrows', () => {
    expect(verdictOf(relay('throw error;', 'finally { await db.unlink(row.path); }'))).toEqual([]);
  });

  it("is reported behind the recipe's queue", () => {
    const code = relay(LOG).replace('tail = result.catch(() => {});', 'tail = Promise.allSettled([result]);');

    expect(code).toContain('allSettled');
    expect(verdictOf(code)).toEqual([ERROR]);
  });

  it("is reported if its rows come from a repository's `find()`", () => {
    expect(verdictOf(relay(LOG).replace('db.unsent()', 'db.find({ where: { sent: false } })'))).toEqual([
      ERROR,
    ]);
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

    expect(verdictOf(code)).toEqual([ERROR]);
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
      'After this handler gets an error from `commit()` (line 8), `markSent()` on line 17 runs as if the records were committed. Confirm records only after their commit, and make sure that the records of a failed transaction come again (readers must skip duplicates).',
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

  itTellsApart(ERROR, [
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
    expect(verdictOf(program(body))).toEqual([]);
  });

  it('decide nothing if they are discarded', () => {
    expect(verdictOf(program('await Promise.all(rows.map(ship)); await db.markSent(rows);'))).toEqual([
      ERROR,
    ]);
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

    expect(verdictOf(code)).toEqual([ERROR]);
  });
});

describe('other receipts', () => {
  const handled = (handler: string, row = 'row'): string =>
    `try { await publish(${row}); } catch (error) { ${HERE} ${handler} }`;
  const bridge = (handler: string): string => `${PRELUDE}
import amqp from 'amqplib'; (await (await amqp.connect()).createChannel()).consume('rows', async (message) => { ${handled(handler, 'JSON.parse(message.content)')} channel.ack(message); });`;
  const attempts = (ending: string): string => `${PRELUDE}
import { backup } from 'acme-backup';
export async function ship(row) {
  await publish(row).catch((error) => { ${HERE} ${ending} });
  await db.saveCursor(row.id);
}`;

  itTellsApart(ERROR, [
    twins('an acknowledgement', bridge, LOG, 'return channel.nack(message);'),
    twins('a cursor after a `catch()`', attempts, LOG, 'return backup.write(row);'),
  ]);

  it.each([
    [
      bridge,
      'After this handler gets an error from `commit()` (line 8), `ack()` on line 15 runs as if the records were committed. Confirm records only after their commit, and make sure that the records of a failed transaction come again (readers must skip duplicates). Set invalid input aside instead.',
    ],
    [
      attempts,
      'After this handler gets an error from `commit()` (line 8), `saveCursor()` on line 18 runs as if the records were committed. After a failure, do not call `saveCursor()`, and go on to no later record: read again from the last saved position, now or in the next run (readers must skip duplicates).',
    ],
  ])('get a help for their kind (%#)', (program, text) => {
    expect(messageTextsOf(program(LOG))).toEqual([text]);
  });

  it('ask a handler in a helper to tell its caller, and not to rethrow, which would block a queue', () => {
    const code = `${PRELUDE}
      let last = Promise.resolve();
      const enqueue = (row) => (last = last.then(() => transact(row)).catch((error) => { ${LOG} }));
      for (const row of await db.unsent()) { await enqueue(row); await db.markSent(row); }`;

    expect(messageTextsOf(code)).toEqual([
      'After this handler gets an error from `commit()` (line 8), `markSent()` on line 17 runs as if the records were committed. Confirm records only after their commit, and make sure that the records of a failed transaction come again (readers must skip duplicates). For that, the caller has to learn of the failure.',
    ]);
  });

  it.each([
    'await db.orders.insert(order);',
    "const { ok } = await fetch(order.url, { method: 'PUT' }); if (!ok) throw new Error('refused');",
    'await print(order);',
    'await Promise.all([db.orders.insert(order), db.touch()]);',
  ])('may be for the work `%s`, so the failure gets the warning', (work) => {
    const code = `${PRELUDE}
      async function print(order) { db.socket.write(order.name); }
      channel.consume('orders', async (message) => {
        const order = JSON.parse(message.content);
        ${work}
        await publish(order).catch(console.warn);
        channel.ack(message);
      });`;

    expect(verdictOf(code)).toEqual([WARNING]);
  });
});

describe('records that may only describe their input', () => {
  const loop = (body: string): string => `${PRELUDE}\nfor (const row of await db.rows()) { ${body} }`;
  const EVENT = "JSON.stringify({ type: 'handled', id: row.id })";
  // knownMiss: `hgetall` is not known to be a read, so it counts as other work, and this gets the warning.
  it.fails('reports a relay that picks the fields of a hash and then deletes its key', () => {
    const code = exported(
      'key',
      `const row = await db.hgetall(key); ${logged('JSON.stringify({ total: row.total })')} await db.del(key);`,
    );

    expect(verdictOf(code)).toEqual([ERROR]);
  });

  // knownFalse: this looks like the step of a relay, which gets its row from a loop in another file.
  it.fails('only warns of a function that announces its argument and then deletes it', () => {
    const code = exported(
      'draft',
      `${logged('JSON.stringify({ words: draft.words })')} await db.delete(draft.id);`,
    );

    expect(verdictOf(code)).toEqual([WARNING]);
  });

  // knownFalse: this looks like a relay that picks the fields of its row.
  it.fails('only warns of the deletion of an expired row that is announced first', () => {
    const code = loop(
      `${logged("JSON.stringify({ type: 'expired', name: row.name })")} await db.remove(row.id);`,
    );

    expect(verdictOf(code)).toEqual([WARNING]);
  });

  it('only warns of a job that is marked as done after its work, and announced with the whole row', () => {
    const code = loop(`await db.resize(row); ${logged('JSON.stringify(row)')} await db.markDone(row.id);`);

    expect(verdictOf(code)).toEqual([WARNING]);
  });

  it.each([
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
      'an acknowledgement of a message that is also answered',
      (work) => loop(`${logged('JSON.stringify(row)')} ${work} channel.ack(row);`),
      "channel.sendToQueue(row.replyTo, 'ok');",
      'await db.sendSms(row);',
    ),
    twins(
      'an acknowledgement that no other work precedes',
      (work) => loop(`${work} ${logged(EVENT)} channel.ack(row);`),
      '',
      'await db.mailer.sendMail(row);',
    ),
    twins(
      'a deletion of an argument from the table of its tenant',
      (deletion) => exported('row', `${logged('JSON.stringify({ total: row.total })')} await ${deletion};`),
      'db.tenant(row.tenantId).pending.delete(row.id)',
      "db('accounts').where({ id: row.id }).del(['id'])",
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
      "a deletion of a row from a driver's cursor",
      (text) => `${PRELUDE}
        import { MongoClient } from 'mongodb';
        const pending = new MongoClient(process.env.URL).db().collection('pending');
        for await (const row of pending.find()) { ${logged(text)} await pending.deleteOne({ _id: row._id }); }`,
      'row.payload',
      EVENT,
    ),
  ])('reports %s, and only warns of its twin', (_, confirmed = '', bestEffort = '') => {
    expect([verdictOf(confirmed), verdictOf(bestEffort)]).toEqual([[ERROR], [WARNING]]);
  });

  it.each([
    twins(
      'a mark after a count or a mail',
      (work) => loop(`${work} ${logged('JSON.stringify(row)')} await db.markSent(row.id);`),
      'await db.countAttempt(row.id);',
      'await db.mailer.sendMail(row);',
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
  ])('only warns of %s, which is other work', (_, first = '', second = '') => {
    expect([verdictOf(first), verdictOf(second)]).toEqual([[WARNING], [WARNING]]);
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

  expect(verdictOf(program('if (!isSent) await db.requeue(row);'))).toEqual([]);
  expect(verdictOf(program(''))).toEqual([WARNING]);
});

it('sees no late shutdown in a queued transaction that exits after its own failure', () => {
  const exiting = PRELUDE.replace('producer = undefined; throw error;', 'process.exit(1);');
  const code = `${exiting}
for (;;) {
  const rows = await db.unsent();
  await Promise.allSettled(rows.map(async (row) => { await publish(row); await db.markSent(row); }));
}`;

  expect(verdictOf(code)).toEqual([]);
});

describe('a receipt in another file', () => {
  const reportsWith = (handler: string, use: string): string[] => {
    const project = new TestProject(
      {
        'bus.js': `${QUEUED_PUBLISHER}
export async function ship(row) { try { await publish(row); } catch (error) { ${handler} } }`,
        'relay.js': `import { db } from 'acme'; import { ship } from './bus.js';
export async function relay() { for (const row of await db.unsent()) { await ship(row); ${use} } }`,
      },
      plugin.configs.recommended,
    );
    return ['bus.js', 'relay.js'].flatMap((file) => project.lint(file));
  };

  it('is reported once', () => {
    expect(reportsWith(LOG, 'await db.markSent(row);')).toEqual([ERROR]);
  });

  it('is accepted if the publisher rethrows', () => {
    expect(reportsWith('throw error;', 'await db.markSent(row);')).toEqual([]);
  });

  it('is needed for an error', () => {
    expect(reportsWith(LOG, '')).toEqual([WARNING]);
  });
});

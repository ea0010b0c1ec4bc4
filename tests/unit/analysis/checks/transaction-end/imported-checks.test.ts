// What the imported functions of a route do changes no verdict on its ignored failure.

import { describe, expect, it } from 'vitest';
import plugin from '../../../../../src/index.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { QUEUED_PUBLISHER } from '../../../../harness/publisher-program.ts';

const RULE = 'no-ignored-failure';
const IMPORTS = `import assert from 'node:assert'; import crypto from 'node:crypto';
import { createError, db, jwt, knex, logger, requests, User } from 'acme';`;
const BUS = `${QUEUED_PUBLISHER}\nexport { publish };`;
const LOGGED = 'try { await publish({ text: req.user.id }); } catch (error) { console.error(error); }';

const CALLED = 'step(req.user);';
const AWAITED = 'await step(req.user);';
const TESTED = 'if (!(await step(req.user))) return res.sendStatus(403);';

function rulesWith(use: string, body: string, declarations = ''): string[] {
  const project = new TestProject(
    {
      'bus.js': BUS,
      'step.js': `${IMPORTS} ${declarations}
export ${use === CALLED ? '' : 'async'} function step(user) { ${body} }`,
      'route.js': `import { publish } from './bus.js'; import { step } from './step.js';
export async function cancel(req, res) { ${use} ${LOGGED} res.sendStatus(202); }`,
    },
    plugin.configs.recommended,
  );
  return project.lint('route.js');
}

describe('a lost command gets the warning', () => {
  it.each([
    [CALLED, "if (!user?.roles.includes('admin')) throw new Error('no');"],
    [CALLED, "if (!user.admin) { logger.warn('no'); const e = createError(); e.status = 403; throw e; }"],
    [CALLED, 'assert.ok(user.admin);'],
    [CALLED, 'user.claims = jwt.verify(user.token);'],
    [CALLED, "const all = []; if (!user.name) all.push('name'); if (all.length) throw createError(400);"],
    [
      CALLED,
      "if (crypto.createHmac('sha256', 'key').update(user.id).digest('hex') !== user.mac) throw createError();",
    ],
    [TESTED, "const { rows } = await db.query('SELECT 1 FROM admins'); return rows.length > 0;"],
    [TESTED, "return (await User.findById(user.id).lean()).roles.some((role) => role === 'admin');"],
    [TESTED, 'return Boolean(await db.post.findUnique({ where: { id: user.id } }));'],
    [TESTED, "return User.findOne({ id: user.id }).sort('name').exec();"],
    [TESTED, 'return User.exists({ id: user.id });'],
  ])('after an imported check: %s %s', (use, body) => {
    expect(rulesWith(use, body)).toEqual([RULE]);
  });

  it.each([
    'if (!(await User.findById(user.id))) throw createError(403);',
    'try { jwt.verify(user.token); } catch { throw createError(401); }',
  ])('after an awaited check that throws: %s', (body) => {
    expect(rulesWith(AWAITED, body)).toEqual([RULE]);
  });

  it("after a check that returns a package's answer", () => {
    expect(rulesWith(TESTED, "return db.variation('cancel', user);")).toEqual([RULE]);
  });

  it.each([
    [TESTED, 'return (await fetch(user.url)).ok;'],
    [TESTED, "return db.createQueryBuilder('u').addSelect('u.role').getOne();"],
    [CALLED, 'db.hits.set(user.id, [...db.hits.get(user.id), Date.now()]);'],
  ])('after a check that seems to write: %s %s', (use, body) => {
    expect(rulesWith(use, body)).toEqual([RULE]);
  });

  it('after a check with a helper and an error class of its own', () => {
    const declarations = `class Forbidden extends Error { constructor() { super('no'); this.status = 403; } }
const mayCancel = (user) => user.roles.includes('admin');`;

    expect(rulesWith(CALLED, 'if (!mayCancel(user)) throw new Forbidden();', declarations)).toEqual([RULE]);
  });

  it.each([
    ['requests.labels(user.role).inc();', ''],
    ['requests.add(1);', ''],
    ['stats.bytes += user.size; stats.lastAt = Date.now();', 'const stats = { bytes: 0 };'],
    ['const count = (hits.get(user.id) ?? 0) + 1; hits.set(user.id, count);', 'const hits = new Map();'],
    ['total++;', 'let total = 0;'],
    ['counts[user.role] = (counts[user.role] ?? 0) + 1;', 'const counts = {};'],
    ['counts.set(user.role, (counts.get(user.role) ?? 0) + 1);', 'const counts = new Map();'],
  ])('after an imported counter: %s', (body, declarations) => {
    expect(rulesWith(CALLED, body, declarations)).toEqual([RULE]);
  });
});

describe('a best-effort event gets the warning', () => {
  it.each([
    [AWAITED, "if (!(await db.query('UPDATE orders SET open = 0')).rowCount) throw createError(404);"],
    [AWAITED, "return knex('orders').insert(user).returning('*').first();"],
    [AWAITED, "if (!(await fetch(user.url, { method: 'POST' })).ok) throw createError(502);"],
    [AWAITED, "return User.decrement('credits');"],
    [TESTED, 'return (await db.post(user.url).json()).ok;'],
    [TESTED, 'return db.releaseFunds(user.id);'],
    [AWAITED, "console.log('mail for', user.id);"],
    [TESTED, "return (await knex('orders').del().where({ id: user.id })) > 0;"],
    [TESTED, 'const request = db.cancel(user); return (await request).ok;'],
    [CALLED, 'const [order] = db.orders.splice(0, 1); if (!order) throw createError(404);'],
    [CALLED, 'db.isPaused = true;'],
    [CALLED, 'setTimeout(() => db.cancel(user), 5);'],
  ])('after imported work: %s %s', (use, body) => {
    expect(rulesWith(use, body)).toEqual([RULE]);
  });

  it('after a message on a socket', () => {
    expect(rulesWith(CALLED, 'db.socket.send(user.id);')).toEqual([RULE]);
  });

  it('after a mail is sent through a getter', () => {
    expect(rulesWith(TESTED, 'return db.getTransport().sendMail(user);')).toEqual([RULE]);
  });

  it('after settings are changed in memory', () => {
    expect(rulesWith(CALLED, 'Object.assign(settings, user);', 'const settings = {};')).toEqual([RULE]);
  });

  it('after a vote that is counted in memory', () => {
    expect(rulesWith(CALLED, 'votes[user.choice]++;', 'const votes = {};')).toEqual([RULE]);
  });

  it('after a check that calls the work', () => {
    const body = 'if (!user) throw createError(404); await cancel(user);';

    expect(rulesWith(TESTED, body, 'const cancel = (user) => db.cancel(user.id);')).toEqual([RULE]);
  });
});

it.each([
  'if (!user.admin) throw createError(403);',
  'if (!user.admin) throw createError(403); await this.orders.step(user);',
])('warns after the method of an imported class: %s', (body) => {
  const project = new TestProject(
    {
      'bus.js': BUS,
      'access.js': `${IMPORTS}\nexport class Access { async step(user) { ${body} } }`,
      'route.ts': `import { publish } from './bus.js'; import { Access } from './access.js';
export class Controller {
  constructor(private readonly access: Access) {}
  async cancel(req, res) { await this.access.step(req.user); ${LOGGED} res.sendStatus(202); }
}`,
    },
    plugin.configs.recommended,
  );

  expect(project.lint('route.ts')).toEqual([RULE]);
});

it.each([
  'if (!(await this.repository.findOneBy({ id: dto.id }))) throw createError(404);',
  'await this.repository.findOneByOrFail({ id: dto.id });',
  "if (!(await this.repository.createQueryBuilder('o').getOne())) throw createError(404);",
  'if ((await this.usage.forTenant(dto.tenant)) > 9) throw createError(429);',
  'const order = await this.repository.findOneBy({ id: dto.id }); this.ensureOpen(order);',
  'await this.repository.save(dto);',
  'return this.repository.workLog.create(dto);',
])('warns after the service that NestJS injects: %s', (body) => {
  const project = new TestProject(
    {
      'bus.js': BUS,
      'orders.js': `${IMPORTS}\nexport class Orders { async step(dto) { ${body} } }`,
      'route.ts': `import { Body, Controller, Post } from '@nestjs/common';
import { publish } from './bus.js'; import { Orders } from './orders.js';
@Controller() export class OrdersController {
  constructor(private readonly orders: Orders) {}
  @Post() async place(@Body() dto) {
    await this.orders.step(dto);
    try { await publish({ text: JSON.stringify(dto) }); } catch (error) { console.error(error); }
    return { ok: true };
  }
}`,
    },
    plugin.configs.recommended,
  );

  expect(project.lint('route.ts')).toEqual([RULE]);
});

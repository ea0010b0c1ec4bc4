import { describe, expect, it } from 'vitest';
import { TestProject, type Files } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const EVENTS = `export enum Events { Failed = 'orders.failed', Signal = 'signal' }
export enum MailEvents { Failed = 'mail.failed' }
export const FAILED = 'orders.failed', FAILED_AGAIN = 'orders.failed-again';
export const NAMES = Object.freeze({ orders: { failed: 'orders.failed' }, mail: { failed: 'mail.failed' } });
export class Failure { static readonly event = 'orders.failed'; }
export const BROKEN = Symbol(), STOPPED = Symbol();`;

const IMPORTS =
  "import { Events, MailEvents, FAILED, FAILED_AGAIN, NAMES, Failure, BROKEN, STOPPED } from './events';";

const OPEN = ['require-transaction-end'];

const service = (reaction: string): string => `${KAFKAJS}
import { EventEmitter2 } from '@nestjs/event-emitter';
import { Subject } from 'rxjs';
${IMPORTS}
export class Orders {
  private readonly producer = make();
  readonly broken = new Subject<unknown>();
  readonly failures = this.broken.asObservable();
  constructor(private readonly events: EventEmitter2) {}
  start() { return this.producer.connect(); }
  async place(record) {
    try {
      const tx = await this.producer.transaction();
      await tx.send(record);
      await tx.commit();
    } catch (error) { ${reaction} }
  }
}`;

const decorated = (event: string, otherEvent: string) => (body: string) => `
import { OnEvent } from '@nestjs/event-emitter';
import { Events } from './events';
export class Watcher {
  @OnEvent(${event}) onFailure(error) { ${body} }
  @OnEvent(${otherEvent}) onSignal() { process.exit(0); }
}`;

const subscribed = (source: string) => (body: string) => `
export function watch(orders, signals) {
  orders.${source}.subscribe((error) => { ${body} });
  signals.subscribe(() => process.exit(0));
}`;

function rulesWith(reaction: string, watcher: string): string[] {
  const files: Files = {
    'events.ts': EVENTS,
    'holder.ts': `export class Holder {
      renew() { this.producer = this.kafka.producer(); }
      describe() { return this.name; }
    }`,
    'orders.ts': service(reaction),
    'watcher.ts': watcher,
  };
  return new TestProject(files).lint('orders.ts');
}

describe.each([
  ['an event', "this.events.emit('orders.failed', error);", decorated("'orders.failed'", "'signal'")],
  ['a wildcard', "this.events.emit('orders.failed', error);", decorated("'orders.*'", "'signal'")],
  ['an enum', 'this.events.emit(Events.Failed, error);', decorated('Events.Failed', 'Events.Signal')],
  ['a subject', 'this.broken.next(error);', subscribed('broken')],
  ["a subject's observable", 'this.broken.next(error);', subscribed('failures.pipe(first())')],
])('a transaction that is left open to the listener of %s', (_, reaction, watcher) => {
  it('is accepted if the listener exits', () => {
    expect(rulesWith(reaction, watcher('process.exit(1);'))).toEqual([]);
  });

  it.each(['supervisor.handle(error);', 'mailer.sendMail({ subject: error.message });'])(
    'is reported if the listener calls `%s`, which is not seen to recover',
    (body) => {
      expect(rulesWith(reaction, watcher(body))).toEqual(OPEN);
    },
  );

  it('is reported if the listener closes only what it has made itself', () => {
    const mailing =
      'const mail = createTransport(); mail.sendMail({ subject: error.message }); mail.close();';

    expect(rulesWith(reaction, watcher(mailing))).toEqual(OPEN);
    expect(rulesWith(reaction, watcher('const server = currentServer(); server.close();'))).toEqual([]);
  });

  it('is reported if the listener only logs', () => {
    expect(rulesWith(reaction, watcher('console.error(error);'))).toEqual(OPEN);
  });
});

it.each(["process.send('restart');", 'this.health.isAlive = false;', 'error.retry();'])(
  'knownFalse: a listener whose recovery is not seen: `%s`',
  (body) => {
    const watcher = decorated("'orders.failed'", "'signal'")(body);

    expect(rulesWith("this.events.emit('orders.failed', error);", watcher)).toEqual(OPEN);
  },
);

it('follows a subject behind the method of an injected class', () => {
  const project = new TestProject({
    'events.ts': `import { Subject } from 'rxjs';
const faults = new Subject();
faults.subscribe(() => process.exit(1));
export class Events { raise(error) { faults.next(error); } }`,
    'orders.ts': service('this.events.raise(error);').replace('events: EventEmitter2', 'events: Events'),
  });

  expect(project.lint('orders.ts')).toEqual([]);
});

it("does not count a subject's value that a success gives too", () => {
  const project = new TestProject({
    'orders.ts': service('console.error(error); } finally { this.broken.next(pending());'),
    'watcher.ts': subscribed('broken')('consumer.resume();'),
  });

  expect(project.lint('orders.ts')).toEqual([
    'require-transaction-end',
    'require-application-recoverable-path',
  ]);
});

const listening = (decorator: string, body = 'process.exit(1);'): string => `${IMPORTS}
import * as names from './events';
import { OnEvent } from '@nestjs/event-emitter';
import { OnWorkerEvent } from '@nestjs/bullmq';
import { Holder } from './holder';
const OWN = 'orders.failed';
export class Watcher {
  constructor(private readonly holder: Holder) {}
  ${decorator} onFailure(error) { ${body} }
}`;

const emitting = (event: string): string => `this.events.emit(${event}, error);`;

describe('the event of a listener that exits', () => {
  it.each([
    ["'orders.failed'", "'orders.*'", "'maintenance.*'"],
    ["'orders.failed'", "'*.failed'", "'*.placed'"],
    ["'orders.kafka.failed'", "'orders.**'", "'orders.*'"],
    ["'orders.failed'", "['orders', 'failed']", "['mail', 'failed']"],
    ["'orders.failed'", 'FAILED', 'FAILED_AGAIN'],
    ["'orders.failed'", 'names.Events.Failed', 'names.MailEvents.Failed'],
    ['FAILED', 'OWN', "'mail.failed'"],
    ['FAILED', "'orders.*'", "'mail.*'"],
    ['Events.Failed', 'Failure.event', 'MailEvents.Failed'],
    ['NAMES.orders.failed', 'NAMES.orders.failed', 'NAMES.mail.failed'],
    ['BROKEN', 'BROKEN', 'STOPPED'],
  ])('%s is heard by %s, and not by %s', (emitted, own, other) => {
    const rulesOf = (event: string): string[] =>
      rulesWith(emitting(emitted), listening(`@OnEvent(${event})`));

    expect(rulesOf(own)).toEqual([]);
    expect(rulesOf(other)).toEqual(OPEN);
  });

  it('may be a constant in `on()`', () => {
    const rulesOf = (event: string): string[] =>
      rulesWith(emitting('FAILED'), `${IMPORTS} bus.on(${event}, () => process.exit(1));`);

    expect(rulesOf('FAILED')).toEqual([]);
    expect(rulesOf('FAILED_AGAIN')).toEqual(OPEN);
  });

  it("is no queue's event", () => {
    expect(rulesWith(emitting('FAILED'), listening("@OnWorkerEvent('error')"))).toEqual(OPEN);
  });

  it("is no subject's value", () => {
    expect(rulesWith('this.broken.next(error);', listening("@OnEvent('**')"))).toEqual(OPEN);
  });

  it.each(['FAILED', 'BROKEN'])('may be %s, which a caller of the emitter does not mention', (event) => {
    const project = new TestProject({
      'events.ts': EVENTS,
      'orders.ts': service(emitting(event)),
      'watcher.ts': listening(`@OnEvent(${event})`),
      'controller.ts': `import { Body, Controller, Post } from '@nestjs/common';
import { Orders } from './orders';
@Controller() export class OrdersController {
  constructor(private readonly orders: Orders) {}
  @Post() async place(@Body() record) { await this.orders.place(record); }
}`,
    });

    expect(project.lint('controller.ts')).not.toContain(OPEN[0]);
  });
});

it.each([
  ['a method of an injected class', 'this.holder.renew();', 'this.holder.describe();'],
  ['another event', 'this.events.emit(Events.Signal);', 'this.events.emit(MailEvents.Failed);'],
])('follows a listener through %s', (_, recovering, other) => {
  const onSignal = "@OnEvent('signal') onSignal() { process.exit(0); }";
  const rulesOf = (body: string): string[] =>
    rulesWith(emitting('FAILED'), listening(`${onSignal} @OnEvent(FAILED)`, body));

  expect(rulesOf(recovering)).toEqual([]);
  expect(rulesOf(other)).toEqual(OPEN);
});

it.each([
  ['subscribe({ next: () => process.exit(1) })', []],
  ['subscribe({ next: (error) => alerts.post(error), error: () => process.exit(1) })', OPEN],
  ['pipe(tap(() => process.exit(1))).subscribe((error) => alerts.post(error))', []],
  ['pipe(map((error) => error.message)).subscribe((text) => alerts.post(text))', OPEN],
  ['subscribe(() => stop.next()); stop.subscribe(() => process.exit(1))', []],
])('judges the subscriber in `%s`', (code, rules) => {
  expect(rulesWith('this.broken.next(error);', `orders.broken.${code};`)).toEqual(rules);
});

it('reports a swallowed error whose subscriber only tells the users', () => {
  const rulesOf = (subscriber: string): string[] =>
    new TestProject({
      'orders.js': `${KAFKAJS}
import { Subject } from 'rxjs';
import { io } from '@acme/sockets';
const producer = make();
await producer.connect();
const failed$ = new Subject();
failed$.subscribe((id) => ${subscriber});
export async function place(id, messages) {
  try { ${transaction()} } catch (error) { failed$.next(id); }
}`,
    }).lint('orders.js');

  expect(rulesOf("io.emit('order-failed', id)")).toEqual(['require-application-recoverable-path']);
  expect(rulesOf('process.exit(1)')).toEqual([]);
});

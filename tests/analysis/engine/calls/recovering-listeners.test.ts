import { describe, expect, it } from 'vitest';
import { TestProject, type Files } from '../../project/project.js';
import { KAFKAJS } from '../../twins.js';

const service = (reaction: string): string => `${KAFKAJS}
import { EventEmitter2 } from '@nestjs/event-emitter';
import { Subject } from 'rxjs';
import { Events } from './events';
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
    'events.ts': "export enum Events { Failed = 'orders.failed', Signal = 'signal' }",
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
])('a transaction that is left open to the listener of %s', (name, reaction, watcher) => {
  it('is accepted if the listener exits', () => {
    expect(rulesWith(reaction, watcher('process.exit(1);'))).toEqual([]);
  });

  it('is accepted if the listener calls unknown code, unless it may be the listener of other events', () => {
    const isCertain = name !== 'a wildcard' && name !== 'an enum';

    expect(rulesWith(reaction, watcher('supervisor.handle(error);'))).toEqual(
      isCertain ? [] : ['require-transaction-end'],
    );
  });

  it('is reported if the listener only logs', () => {
    expect(rulesWith(reaction, watcher('console.error(error);'))).toEqual(['require-transaction-end']);
  });
});

it('knownFalse: a subject behind the method of an injected class, which is not read', () => {
  const project = new TestProject({
    'events.ts': `import { Subject } from 'rxjs';
const faults = new Subject();
faults.subscribe(() => process.exit(1));
export class Events { raise(error) { faults.next(error); } }`,
    'orders.ts': service('this.events.raise(error);').replace('events: EventEmitter2', 'events: Events'),
  });

  expect(project.lint('orders.ts')).toEqual(['require-transaction-end']);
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

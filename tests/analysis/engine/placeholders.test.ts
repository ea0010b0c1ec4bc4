import { expect, it } from 'vitest';
import { TestProject } from '../project/project.js';
import { KAFKAJS, transaction } from '../twins.js';

const SWALLOWED = ['require-application-recoverable-path'];

const WRITE = `${KAFKAJS}
const producer = make();
export async function write(messages) { ${transaction()} }`;

function rulesOfJob(member: string, override: string | undefined, handler: string): string[] {
  const job = `${WRITE}
export default class Job {
  ${member}
  async run() {
    for (;;) {
      const messages = await this.read();
      try { await write(messages); } catch (error) { ${handler} }
    }
  }
}`;
  return new TestProject({
    'job.js': job,
    'timed.js': "import Base from './job.js';\nexport class Timed extends Base {}",
    'clock.js': `import { Timed } from './timed.js';\nexport class Clock extends Timed { ${override ?? ''} }`,
  }).lint('job.js');
}

const PLACEHOLDER = "read() { throw new Error('Override me'); }";
const OVERRIDE = 'read() { return poll(); }';

it('follows the code after a method that only throws, if a subclass overrides it', () => {
  expect(rulesOfJob(PLACEHOLDER, OVERRIDE, 'console.error(error);')).toEqual(SWALLOWED);
  expect(rulesOfJob(PLACEHOLDER, OVERRIDE, 'process.exit(1);')).toEqual([]);
});

it('takes that method to throw if no subclass overrides it', () => {
  expect(rulesOfJob(PLACEHOLDER, undefined, 'console.error(error);')).toEqual([]);
});

it('knownMiss: a placeholder that returns a rejected promise is taken to run', () => {
  const member = "read() { return Promise.reject(new Error('Override me')); }";

  expect(rulesOfJob(member, OVERRIDE, 'console.error(error);')).toEqual([]);
});

it('resolves a class of placeholders to its implementation, like an abstract class', () => {
  const project = new TestProject({
    'sink.ts': "export class Sink {\n  save(messages): Promise<void> { throw new Error('Override me'); }\n}",
    'kafka-sink.ts': `import { Sink } from './sink';
${WRITE}
export class KafkaSink extends Sink { save(messages) { return write(messages); } }`,
    'job.ts': `import { Sink } from './sink';
export async function run(sink: Sink) {
  for (;;) {
    const messages = await poll();
    try { await sink.save(messages); } catch (error) { console.error(error); }
  }
}`,
  });

  expect(project.lint('job.ts')).toEqual(SWALLOWED);
});

it('does not assume that a placeholder returns in a handler, where its override may exit', () => {
  const project = new TestProject({
    'job.js': `${KAFKAJS}
const producer = make();
await producer.connect();
export class Job {
  handleError() { throw new Error('Override me'); }
  async run(record) {
    const tx = await producer.transaction();
    try { await tx.send(record); await tx.commit(); } catch (error) { this.handleError(error); }
  }
}`,
    'orders.js': `import { Job } from './job.js';
class Orders extends Job { handleError() { process.exit(1); } }
await new Orders().run({});`,
  });

  expect(project.lint('job.js')).toEqual([]);
});

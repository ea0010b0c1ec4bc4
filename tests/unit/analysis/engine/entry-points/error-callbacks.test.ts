import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { RENEWABLE_PRODUCER } from '../../../../harness/programs/kafkajs.ts';

const RULE = 'require-application-recoverable-path';

describe('an error callback that another file supplies', () => {
  const clock = (handler: string) => `${RENEWABLE_PRODUCER}
export class Clock {
  constructor({ onError }) { this.onError = onError; }
  start() { setInterval(() => write([{ value: 'tick' }]).catch(${handler}), 3_600_000); }
}
export function startClock(onError) {
  setInterval(async () => { try { await write([{ value: 'tick' }]); } catch (error) { onError(error); } }, 3_600_000);
}
export class Base {
  start() { setInterval(() => write([{ value: 'tick' }]).catch((error) => this.failed(error)), 3_600_000); }
  failed(error) { process.exit(1); }
}`;
  const reportsFor = (main: string, handler = '(error) => this.onError(error)') => {
    const project = new TestProject({
      'package.json': '{ "dependencies": { "kafkajs": "2" } }',
      'clock.js': clock(handler),
      'main.js': `import { Base, Clock, startClock } from './clock.js';\n${main}`,
    });
    return [...project.lint('clock.js'), ...project.lint('main.js')];
  };

  it.each([
    (action: string) => `new Clock({ onError(error) { ${action} } }).start();`,
    (action: string) => `startClock((error) => { ${action} });`,
    (action: string) => `class Quiet extends Base { failed(error) { ${action} } } new Quiet().start();`,
  ])('is reported if it only logs (%#)', (main) => {
    expect(reportsFor(main('console.error(error);'))).toEqual([RULE]);
    expect(reportsFor(main('process.exit(1);'))).toEqual([]);
  });

  it('may be a logger itself', () => {
    expect(reportsFor('new Clock({ onError: console.error }).start();', 'this.onError')).toEqual([RULE]);
    expect(reportsFor('new Clock({ onError: globalThis.onError }).start();', 'this.onError')).toEqual([]);
  });
});

/*
 * An event, a close or a write after an error is a possible recovery only if more than a logger can notice.
 */
import { describe, expect, it } from 'vitest';
import { fingerprint } from '../../../../../src/analysis/selection/fingerprint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const RULE = 'require-application-recoverable-path';

const worker = (setUp: string, inHandler: string) => `${KAFKAJS}
import { EventEmitter, once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import { registry, supervise } from 'supervisor';
const producer = make();
await producer.connect();
${setUp}
setInterval(async (messages) => {
  try {
    ${transaction()}
  } catch (error) { ${HERE}
    ${inHandler}
  }
}, 120_000);`;

const LOG = '(error) => console.warn(`failed: ${String(error)}`)';
const EXIT = '() => process.exit(1)';
const EVENTS = 'const events = new EventEmitter();';
const EMIT = "events.emit('failed', error);";

describe('where the emitter lives', () => {
  itTellsApart(
    RULE,
    Object.entries({
      'a variable': [`${EVENTS} events.on('failed', LISTENER);`, EMIT],
      'an object': [
        "const app = { bus: new EventEmitter() }; app.bus.once('failed', LISTENER);",
        "app.bus?.emit('failed');",
      ],
      'a private field': [
        `class Alarm { #bus = new EventEmitter(); constructor() { this.#bus.on('failed', LISTENER); } raise() { this.#bus.emit('failed'); } }
        const alarm = new Alarm(); supervise(alarm);`,
        'alarm.raise();',
      ],
      'a public field': [
        `class Alarm { bus = new EventEmitter(); raise(name) { this.bus.emit(name); } }
        const alarm = new Alarm(); alarm.bus.on('failed', LISTENER);`,
        "alarm.raise('failed');",
      ],
      'a subclass': [
        `class Alarm extends EventEmitter { raise() { this.emit('failed'); } }
        const alarm = new Alarm(); alarm.on('sent', ${EXIT}).on('failed', LISTENER);`,
        'alarm.raise();',
      ],
      'a closure': [
        `function create() { ${EVENTS} return { events, raise: (error) => { ${EMIT} } }; }
        const { events: bus, raise } = create(); bus.on('failed', LISTENER);`,
        'raise(error);',
      ],
    }).map(([name, [setUp = '', emit = '']]) =>
      twins(
        `an emitter in ${name}`,
        (listener) => worker(setUp.replace('LISTENER', listener), emit),
        LOG,
        EXIT,
      ),
    ),
  );

  const files = (main: string) => ({
    'bus.js': `const { EventEmitter } = require('events'); module.exports = { events: new EventEmitter() };`,
    'worker.js': worker("import { events } from './bus.js';", EMIT),
    'main.js': `import { events } from './bus.js'; import './worker.js'; ${main}`,
  });

  it.each([
    [`events.on('failed', ${LOG});`, [RULE]],
    [`events.on('failed', ${EXIT});`, []],
    ['export { events };', []],
    ['export const app = { events };', []],
  ])('reads another importer of the emitter: %s', (main, rules) => {
    expect(new TestProject(files(main)).lint('worker.js')).toEqual(rules);
  });

  it("invalidates ESLint's cache when a listener changes", () => {
    const project = new TestProject({ ...files(''), 'watch.js': "import { events } from './bus.js';" });
    const before = fingerprint(project.root);
    project.write({ 'watch.js': `import { events } from './bus.js'; events.on('failed', ${EXIT});` });

    expect(fingerprint(project.root)).not.toBe(before);
  });
});

describe('who listens', () => {
  const withListener = (code: string) => worker(`${EVENTS} let count = 0; ${code}`, EMIT);
  const COUNT = "events.on('failed', () => count++);";
  const RELAY = "events.on('failed', () => { events.emit('fatal'); });";

  itTellsApart(RULE, [
    twins('no listener', withListener, '', 'supervise({ events });'),
    twins(
      'the console',
      withListener,
      "events.on('failed', console.error);",
      `once(events, 'failed').then(${EXIT});`,
    ),
    twins('a counter', withListener, COUNT, `${COUNT} setInterval(() => count > 0 && process.exit(1), 9);`),
    twins('a second event', withListener, RELAY, `${RELAY} events.on('fatal', ${EXIT});`),
    twins(
      'a named listener',
      (body) => withListener(`function note() { ${body} } events.on('failed', () => note());`),
      'console.warn(count);',
      'process.exitCode = 1;',
    ),
    twins(
      'an event other than `error`',
      (name) => worker(EVENTS, `events.emit('${name}', error);`),
      'warning',
      'error',
    ),
    twins(
      'an event that only the success has',
      (name) =>
        worker(
          `const target = new EventTarget(); target.addEventListener('failed', ${EXIT}); target.dispatchEvent(new Event('started'));`,
          name,
        ),
      '',
      "target.dispatchEvent(new Event('failed'));",
    ),
  ]);
});

describe('closing another object', () => {
  const loop = (setUp: string, inHandler: string) =>
    worker(setUp, inHandler)
      .replace('setInterval(async (messages) => {', 'for await (const messages of process.stdin) {')
      .replace('}, 120_000);', '}');
  const FILE = "const out = fs.createWriteStream('failures.log');";

  itTellsApart(RULE, [
    twins(
      'one that the handler has made',
      (made) => loop('', `const out = ${made}; out.destroy();`),
      'net.connect(9)',
      "registry.get('input')",
    ),
    twins('a file', (setUp) => loop(setUp, 'out.destroy();'), FILE, 'const out = net.connect(9);'),
    twins(
      'a file without a listener',
      (more) => loop(FILE + more, 'out.close();'),
      '',
      `out.on('close', ${EXIT});`,
    ),
    [
      'a consumer that the handler has made',
      loop('', "const reader = kafka.consumer({ groupId: 'g' }); await reader.disconnect();"),
      loop("const reader = kafka.consumer({ groupId: 'g' });", 'await reader.disconnect();'),
    ],
  ]);
});

describe('writing shared state', () => {
  itTellsApart(
    RULE,
    [
      ["let state = 'up';", "state = 'down';"],
      ["const state = { kafka: 'up' };", "state.kafka = 'down';"],
      ['const state = new Map();', "state.set('down', (state.get('down') ?? 0) + 1);"],
      ['const state = [];', "state.push('down');"],
    ].map(([state = '', write = '']) =>
      twins(
        write,
        (reader) => worker(`${state} setInterval(() => { ${reader}(JSON.stringify(state)); }, 9);`, write),
        'console.info',
        'supervise',
      ),
    ),
    ['no-defunct-producer-reuse'],
  );
});

import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { itReports } from '../../../../harness/programs/publishing.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const REUSE = 'no-defunct-producer-reuse';
const LOGGING = "process.on('unhandledRejection', (error) => console.error(error));";

const SERVER = `import http from 'node:http'; import { restart } from 'supervisor'; ${KAFKAJS}
  const producer = make(); await producer.connect();
  let tail = Promise.resolve();
  http.createServer(async ({ messages }, response) => {
    const result = tail.then(async () => { ${transaction()} });
    tail = Promise.allSettled([result]);
    await result;
    response.end();
  });`;

describe("a route's rejection", () => {
  itReports(
    (listeners) => `${SERVER} ${listeners}`,
    [
      [''],
      [LOGGING, REUSE],
      ["process.on('unhandledRejection', console.error);", REUSE],
      ["process.on('unhandledRejection', () => {});", REUSE],
      ["process.on('uncaughtException', (error) => console.error(error));", REUSE],
      [`${LOGGING} process.on('uncaughtException', () => process.exit(1));`, REUSE],
      ["process.on('unhandledRejection', () => process.exit(1));"],
      ["process.on('unhandledRejection', (error) => { throw error; });"],
      ["process.on('unhandledRejection', (error) => restart(error));"],
      ["process.on('unhandledRejection', () => setTimeout(() => process.exit(1), 100));"],
      [`${LOGGING} process.on('unhandledRejection', () => process.exit(1));`],
      [
        `${LOGGING} for (const name of ['SIGTERM', 'unhandledRejection']) process.on(name, () => process.exit(1));`,
      ],
      ["process.on('uncaughtExceptionMonitor', console.error);"],
      [`if (!process.env.BROKERS) throw new Error('No brokers'); ${LOGGING}`, REUSE],
      [`if (process.env.NODE_ENV === 'development') ${LOGGING}`],
      [`process.once('SIGTERM', () => { ${LOGGING} });`],
      ["restart.on('uncaughtException', console.error);"],
    ],
  );
});

it.each([
  ['the file that imports the server', { 'main.js': `import './server.js'; ${LOGGING}` }, [REUSE]],
  [
    'a file that is loaded with it',
    { 'main.js': "import './log.js'; import './server.js';", 'log.js': LOGGING },
    [REUSE],
  ],
  [
    'a program with close-with-grace',
    {
      'main.js': `import './server.js'; import grace from 'close-with-grace'; grace(async () => {}); ${LOGGING}`,
    },
    [],
  ],
  [
    'a program whose logger exits after a rejection',
    {
      'main.js': `import './server.js'; import winston from 'winston';
        winston.createLogger({ rejectionHandlers: [new winston.transports.Console()] }); ${LOGGING}`,
    },
    [],
  ],
  ['another program', { 'script.js': LOGGING }, []],
  ['a test', { 'server.test.js': `import './server.js'; ${LOGGING}` }, []],
])('judges a listener in %s', (_, files, rules) => {
  expect(new TestProject({ 'server.js': SERVER, ...files }).lint('server.js')).toEqual(rules);
});

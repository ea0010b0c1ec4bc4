import { describe } from 'vitest';
import { itReports } from '../../../../harness/programs/publishing.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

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

describe("a route's rejection ends the process", () => {
  itReports(
    (listeners) => `${SERVER} ${listeners}`,
    [
      [''],
      ["process.on('unhandledRejection', () => process.exit(1));"],
      ["process.on('unhandledRejection', (error) => restart(error));"],
      // A logger can exit by itself.
      [
        `import winston from 'winston'; const logger = winston.createLogger();
        logger.on('finish', () => process.exit(1));
        process.on('unhandledRejection', (error) => { logger.error(error); logger.end(); });`,
      ],
      [
        `import winston from 'winston';
        const logger = winston.createLogger({ transports: [new winston.transports.Console({ handleExceptions: true })] });
        process.on('uncaughtException', (error) => logger.error(error));`,
      ],
    ],
  );
});

// The source does not show whether the process survives: it may run with `--unhandled-rejections=strict`.
describe('knownMiss: a listener that only logs lets the next request get the broken producer', () => {
  itReports(
    (listeners) => `${SERVER} ${listeners}`,
    [[LOGGING], ["process.on('uncaughtException', (error) => console.error(error));"]],
  );
});

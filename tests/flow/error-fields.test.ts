import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('what a handler reads of an error', () => {
  const program = (handler = '', helpers = ''): string => `${KAFKAJS}
${helpers}
export async function run(rows, options) {
  try {
    await write(rows);
  } catch (error) {
    ${handler}
    throw error;
  }
}
`;

  itLeavesAlone(program, [
    ['console.error(error.code || error.errno || error.name);'],
    ['console.error(error.originalError?.message ?? error.message);'],
    ['if (error.broker) library.mark(error.broker);'],
    ['if (error.retryCount > 2) library.page();'],
    ['if (error.cause?.broker) library.page();'],
    ['if (error.helpUrl) library.page();'],
    ["if (typeof error === 'string') library.page();"],
    ["if (error.hasOwnProperty('type')) library.page();"],
    ["if (!('message' in error)) return;"],
    ['if (error.constructor === KafkaJSProtocolError) library.page();'],
    ["for (let c = error; c; c = c.cause) if (c.type === 'REQUEST_TIMED_OUT') library.page();"],
  ]);

  itReports('no-dead-error-check', program, [['if (error.fatal) library.page();']]);
});

import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

const RULE = 'require-application-recoverable-path';

describe('a handler that answers by a call', () => {
  const program = (answer: string): string => `${KAFKAJS}
    export async function run(m, res, callback, o) {
      try {
        await write(m);
      } catch (e) {
        console.error(e);
        ${answer};
      }
    }`;

  itLeavesAlone(program, [
    [`res.json({ success: false, message: 'try later' })`],
    [`res.send({ error: 'unavailable' })`],
    [`o.port.postMessage({ status: 'failed' })`],
    [`res.internalServerError()`],
    [`res.status(library.StatusCodes.CONFLICT).end()`],
    [`callback({ ok: false })`],
    [`callback({ code: 14, details: 'not published' })`],
    [`callback('not published')`],
    [`o.program.error(e.message)`],
  ]);

  itReports(RULE, program, [
    [`res.json({ success: true })`],
    [`res.json({ error: null })`],
    [`res.json({ errors: [] })`],
    [`res.status(library.StatusCodes.ACCEPTED).end()`],
    [`callback(null)`],
    [`callback(false)`],
    [`callback({ ok: true })`],
    [`await o.outbox.update({ status: 'failed' })`],
    [`o.progress('skipped')`],
    [`const note = library.debuglog('orders'); note(e)`],
  ]);
});

describe('an answer behind a handler', () => {
  const program = (start: string, done: string, failed: string, answer: string): string => `${KAFKAJS}
    export async function run(m, res, done) {
      let outcome = ${start};
      try {
        await write(m);
        ${done};
      } catch (e) {
        console.error(e);
        ${failed};
      }
      ${answer};
    }`;

  itLeavesAlone(program, [
    [`202`, ``, `outcome = 500`, `res.sendStatus(outcome)`],
    [`202`, ``, `outcome = 503`, `res.statusCode = outcome`],
    [`false`, `outcome = true`, ``, `done(outcome)`],
    [`false`, `outcome = true`, ``, `res.json({ ok: outcome })`],
  ]);

  itReports(RULE, program, [
    [`202`, ``, ``, `res.sendStatus(outcome)`],
    [`true`, ``, ``, `res.json({ ok: outcome })`],
  ]);
});

describe('a handler in a generator', () => {
  const program = (handler: string, behind = ''): string => `${KAFKAJS}
    export async function* run(m) {
      try {
        await write(m);
      } catch (e) {
        console.error(e);
        ${handler};
      }
      ${behind};
    }`;

  itLeavesAlone(program, [[`yield { ok: false }`]]);
  itReports(RULE, program, [[`yield`], [``, `yield { ok: true }`]]);
});

describe('a callback that is called once, by the work or by its deadline', () => {
  const program = (answer: string): string => `${KAFKAJS}
    export function run(m, callback) {
      let isCalled = false;
      const done = (error) => {
        if (!isCalled) callback(error);
        isCalled = true;
      };
      setTimeout(() => done(new Error('too slow')), 1000);
      return write(m).then(() => done(), (e) => ${answer});
    }`;

  itLeavesAlone(program, [[`done(e)`]]);
  itReports(RULE, program, [[`done()`]]);
});

describe('a handler that asks for the text of its error, and goes on either way', () => {
  const program = (deed: string): string => `${KAFKAJS}
    export async function run(m, o) {
      try {
        await write(m);
      } catch (e) {
        if (e.message.includes('quota')) ${deed};
      }
    }`;

  itReports(RULE, program, [[`o.throttle(m)`]]);
});

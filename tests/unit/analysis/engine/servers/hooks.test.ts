/* A Fastify hook hides overlapping transactions only if it may make one request wait for another. */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const RULE = 'no-concurrent-transactions';

interface Hooks {
  readonly preHandler: string;
  readonly onResponse?: string;
  /** Runs in the route's handler, after the transaction. */
  readonly afterwards?: string;
}

const handlerOf = ({ afterwards = '' }: Hooks): string =>
  `async (request) => { const messages = request.body; ${transaction()} ${afterwards} }`;

const optionsOf = ({ preHandler, onResponse }: Hooks): string =>
  `preHandler: [${preHandler}], ${onResponse ? `onResponse: ${onResponse},` : ''}`;

const REGISTRATIONS: Record<string, (hooks: Hooks) => string> = {
  addHook: (hooks) => `app.addHook('preHandler', ${hooks.preHandler});
${hooks.onResponse ? `app.addHook('onResponse', ${hooks.onResponse});` : ''}
app.post('/', ${handlerOf(hooks)});`,
  "a route's options": (hooks) => `app.post('/', { ${optionsOf(hooks)} }, ${handlerOf(hooks)});`,
  'route()': (hooks) =>
    `app.route({ method: 'POST', url: '/', ${optionsOf(hooks)} handler: ${handlerOf(hooks)} });`,
};

const rulesOf = (registration: string): string[] =>
  lint(
    `${KAFKAJS}
import Fastify from 'fastify'; import { Mutex } from 'async-mutex'; import { jwtVerify } from 'jose';
import gate from 'some-gate'; import { takeTurn } from './missing.js';
const producer = make(), mutex = new Mutex(), app = Fastify();
let isBusy = false, tail = Promise.resolve();
const requireRole = (role) => async (request) => { if (request.headers.role !== role) throw new Error('no'); };
await producer.connect();
app.setErrorHandler(() => process.exit(1));
${registration}`,
    'app.js',
  ).map(({ rule }) => rule);

const REJECTS = 'async (request, reply) => { if (!request.headers.token) return reply.code(401).send(); }';

const WITHOUT_LOCK: Record<string, Hooks> = {
  'returns a reply': { preHandler: REJECTS },
  'awaits a reply': {
    preHandler: 'async (request, reply) => { if (!request.headers.token) await reply.code(401).send(); }',
  },
  throws: { preHandler: "async ({ headers }) => { if (!headers.token) throw new Error('no'); }" },
  'comes from a factory': { preHandler: "requireRole('admin')" },
  'awaits a method of the request': { preHandler: 'async (request) => { await request.jwtVerify(); }' },
  'awaits a library': {
    preHandler: "async (request) => { request.user = await jwtVerify(request.headers.token, 'key'); }",
  },
  'awaits unknown code that releases nothing': {
    preHandler: 'async (request) => { await takeTurn(request); }',
  },
  'calls done': { preHandler: '(request, reply, done) => { if (request.headers.token) done(); }' },
  'has a logging hook after it': { preHandler: REJECTS, onResponse: "async () => console.log('done')" },
};

const WITH_LOCK: Record<string, Hooks> = {
  'awaits a mutex': {
    preHandler: 'async (request) => { request.leave = await mutex.acquire(); }',
    onResponse: 'async (request) => request.leave()',
  },
  'awaits a mutex that the handler releases': {
    preHandler: 'async (request) => { request.leave = await mutex.acquire(); }',
    afterwards: 'request.leave();',
  },
  "returns a library's promise": { preHandler: '() => gate.enter()', onResponse: 'async () => gate.leave()' },
  'listens for the end of the request': {
    preHandler:
      "async (request, reply) => { await gate.enter(); reply.raw.on('close', () => gate.leave()); }",
  },
  'tests a busy flag': {
    preHandler: 'async (request, reply) => { if (isBusy) return reply.code(429).send(); isBusy = true; }',
    onResponse: 'async () => { isBusy = false; }',
  },
  'joins a queue': {
    preHandler:
      'async (request) => { const last = tail; tail = new Promise((done) => { request.leave = done; }); await last; }',
    afterwards: 'request.leave();',
  },
  "awaits unknown code with a lock's name": { preHandler: 'async (request) => { await takeLock(request); }' },
  'is unknown': { preHandler: 'takeTurn' },
};

describe.each(Object.entries(REGISTRATIONS))('a hook in %s', (_, register) => {
  it.each(Object.entries(WITHOUT_LOCK))('is no lock if it %s', (_name, hooks) => {
    expect(rulesOf(register(hooks))).toEqual([RULE]);
  });

  it.each(Object.entries(WITH_LOCK))('may be a lock if it %s', (_name, hooks) => {
    expect(rulesOf(register(hooks))).toEqual([]);
  });
});

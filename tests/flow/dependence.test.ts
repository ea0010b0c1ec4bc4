import { describe } from 'vitest';
import { KAFKAJS, RDKAFKA, itLeavesAlone, itReports } from './variations.js';

describe('a retry of init on a condition', () => {
  const program = (condition = '', before = '', helpers = ''): string => `${RDKAFKA}
${helpers}
export async function run(options) {
  for (let n = 0; n < 5; n++) {
    try {
      return await init(5000);
    } catch (error) {
      ${before}
      if (!(${condition})) throw error;
    }
  }
  throw new Error('x');
}
`;

  itLeavesAlone(program, [
    ['classify(error).retriable'],
    ['retriable', 'const { retriable } = classify(error);'],
    ['again', 'const [again] = classify(error);'],
    ["classify(error).kind === 'retry'"],
    ['classify(error).isRetry()'],
    ['classify(error)[options.key]'],
    ['classify(error) > 0'],
    ['classify(error) !== null'],
    ['again', 'const again = classify(error) !== undefined;'],
    ["typeof classify(error) === 'number'"],
    ['classify(error) instanceof library.Retry'],
    ['new library.Failure(error).retriable'],
    ["'delay' in classify(error)"],
    ['(await classify(error))?.action === library.RETRY'],
    ['options.codes.includes(error.code)'],
    ['options.codes.some((c) => c === error.code)'],
    ['options.classes.some((c) => error instanceof c)'],
    ['error.code in library.RETRIABLE'],
    ['error.code in R', '', 'const R = { [ERRORS.ERR__TIMED_OUT]: true };'],
    ['R[error.code]', '', 'const R = { [ERRORS.ERR__TIMED_OUT]: true };'],
    ['Object.hasOwn(R, error.code)', '', "const R = { '-185': true };"],
    ['R.hasOwnProperty(error.code)', '', "const R = { '-185': true };"],
    ['error.code >= 14 && error.code <= 16'],
    ['Number(error.code) === -185'],
    ['+error.code === -185'],
    ['Object.is(error.code, -185)'],
    ["Reflect.get(error, 'isRetriable')"],
    ['Object(error).isRetriable'],
    ['({ ...error }).isRetriable'],
    ['~[-185].indexOf(error.code)'],
    ['[-185].findIndex((c) => c === error.code) >= 0'],
    ['[-185].filter((c) => c === error.code).length > 0'],
    [
      'new F(error).again',
      '',
      'class F { constructor(error) { this.e = error; } get again() { return this.e.isRetriable; } }',
    ],
    [
      'info(error).again',
      '',
      'const info = (error) => ({ again: error.isRetriable === true, code: error.code });',
    ],
    ['info(error).again', '', 'const info = (error) => ({ get again() { return error.isRetriable; } });'],
    [
      'flags(error) & 1',
      '',
      'const flags = (error) => (error.isRetriable ? 1 : 0) | (error.isFatal ? 2 : 0);',
    ],
    ['pause(error, n) >= 0', '', 'const pause = (error, n) => (error.isRetriable ? 100 * 2 ** n : -1);'],
    ['n < budget(error)', '', 'const budget = (error) => (error.isRetriable ? 5 : 0);'],
    [
      'kind(error) === RETRY',
      '',
      "const RETRY = Symbol('retry'), STOP = Symbol('stop'); const kind = (error) => (error.isRetriable ? RETRY : STOP);",
    ],
    [
      'kind(error) === K.retry',
      '',
      "const K = { retry: { name: 'r' }, stop: { name: 's' } }; const kind = (error) => (error.isRetriable ? K.retry : K.stop);",
    ],
    [
      'kind(error) === library.Retry',
      '',
      'const kind = (error) => (error.isRetriable ? library.Retry : library.Stop);',
    ],
    [
      "kind(error).startsWith('retri')",
      '',
      "const kind = (error) => (error.isRetriable ? 'retriable' : 'fatal');",
    ],
    [
      '/retriable$/.test(kind(error))',
      '',
      "const kind = (error) => (error.isRetriable ? 'retriable' : 'fatal');",
    ],
    [
      'kind(error) instanceof Retry',
      '',
      'class Retry {} class Stop {} const kind = (error) => (error.isRetriable ? new Retry() : new Stop());',
    ],
    [
      'kind(error) instanceof library.Transient',
      '',
      'const kind = (error) => (error.isRetriable ? new library.Transient(error) : new library.Fatal(error));',
    ],
    [
      'kind(error) === again',
      '',
      'function again() {} function stop() {} const kind = (error) => (error.isRetriable ? again : stop);',
    ],
    [
      'options.retryOn.includes(kind(error))',
      '',
      "const kind = (error) => (error.isRetriable ? 'retriable' : 'fatal');",
    ],
    [
      'library.POLICY[kind(error)].retry',
      '',
      "const kind = (error) => (error.isRetriable ? 'retriable' : 'fatal');",
    ],
  ]);

  itReports('no-futile-retry', program, [
    ['options.retry'],
    ['error instanceof Error'],
    ["typeof error.code === 'number'"],
    ['[-185].concat([ERRORS.ERR__FENCED]).includes(error.code)'],
  ]);
});

describe('a retry of a send on a condition', () => {
  const program = (condition = '', before = '', helpers = ''): string => `${KAFKAJS}
${helpers}
export async function run(rows, options) {
  const tx = await producer.transaction();
  try {
    for (let n = 0; ; n++) {
      try {
        await tx.send(rows);
        break;
      } catch (error) {
        ${before}
        if (!(${condition})) throw error;
      }
    }
  } catch (error) {
    await undo(tx);
    throw error;
  }
  await tx.commit();
}
`;

  itReports('no-transactional-send-retry', program, [
    ['again(error, n)', '', 'const again = (error, n) => error instanceof KafkaJSError && n < 3;'],
    [
      'again(error, n)',
      '',
      'function again(error, n) { if (!(error instanceof KafkaJSError)) return false; return n < 3; }',
    ],
    ['again', 'const again = error instanceof KafkaJSError && n < options.max;'],
    ['!stop', 'const stop = !(error instanceof KafkaJSError) || n >= options.max;'],
    ['pause !== undefined', 'const pause = error instanceof KafkaJSError ? options.pauses[n] : undefined;'],
    [
      '/timeout/i.test(text(error))',
      '',
      'const text = (error) => (error instanceof Error ? error.message : String(error));',
    ],
    ["m.includes('timeout')", "const m = (error?.message ?? '').toLowerCase();"],
    ["m && m.includes('timeout')", 'const { message: m } = error;'],
    ["typeof error.message === 'string' && error.message.includes('timeout')"],
    ["error.message.indexOf('timeout') > -1"],
    ["error.toString().includes('timeout')"],
    ["error.name.includes('Retries')"],
    ["error.constructor.name === 'KafkaJSNumberOfRetriesExceeded'"],
    ['n < 3', 'const wait = error.retryTime || 100; if (wait > 0) await sleep(wait);'],
    ['n < 3', 'options.onRetry?.(error, n);'],
    ['n < 3', 'if (options.onRetry) options.onRetry(error, n);'],
    ['n < 3', 'options.signal.throwIfAborted();'],
    ['errors.length < 3', 'errors.push(error);', 'const errors = [];'],
    ['n < limit(error)', '', 'const limit = (error) => (error instanceof KafkaJSError ? 3 : 0);'],
    [
      'n < p.attempts',
      'const p = P[kind(error)];',
      "const kind = (error) => (error instanceof KafkaJSError ? 'a' : 'b'); const P = { a: { attempts: 3 }, b: { attempts: 0 } };",
    ],
    [
      'again({ error: error, n })',
      '',
      'const again = ({ error, n }) => error instanceof KafkaJSError && n < 3;',
    ],
    ['[KafkaJSNumberOfRetriesExceeded].some((c) => error instanceof c)'],
    ['[KafkaJSNumberOfRetriesExceeded].includes(error.constructor)'],
    ["['timeout', 'timed out'].some((t) => error.message.includes(t))"],
  ]);
});

describe('a failed send that its handler notes', () => {
  const program = (before = '', handler = '', hasFailed = '', helpers = ''): string => `${KAFKAJS}
${helpers}
export async function run(rows) {
  ${before}
  const tx = await producer.transaction();
  for (const r of rows) {
    try {
      await tx.send(r);
    } catch (error) {
      ${handler}
      break;
    }
  }
  if (${hasFailed}) {
    await undo(tx);
    throw new Error('x');
  }
  await tx.commit();
}
`;

  itLeavesAlone(program, [
    ['let bad = [];', 'bad = bad.concat(error);', 'bad.length'],
    ['let bad = [];', 'bad = [...bad, r];', 'bad.length > 0'],
    ['const bad = {};', 'bad[r.id] = error;', 'Object.keys(bad).length > 0'],
    ['const bad = {};', 'bad[r.id] = true;', 'Object.keys(bad).length > 0'],
    ['const s = { failed: 0 };', 's.failed++;', 's.failed > 0'],
    ['const s = { counts: { failed: 0 } };', 's.counts.failed += 1;', 's.counts.failed'],
    ['const s = { errors: [] };', 's.errors.push(error);', 's.errors.length > 0'],
    [
      'const s = { errors: [] };',
      'note(s, error);',
      's.errors.length > 0',
      'function note(s, error) { s.errors.push(error.message); }',
    ],
    [
      'const s = { errors: [] };',
      'note(s, error);',
      's.errors.length > 0',
      'function note({ errors }, error) { errors.push(error); }',
    ],
    ['const s = { ok: true, fail() { this.ok = false; } };', 's.fail();', '!s.ok'],
    [
      'const s = new S();',
      's.add(error);',
      's.errors.length',
      'class S { errors = []; add(error) { this.errors.push(error); } }',
    ],
    ['const s = new S();', 's.errors.push(error);', 's.errors.length', 'class S { errors = []; }'],
    ['const s = new S();', 's.failed++;', 's.failed > 0', 'class S { failed = 0; }'],
    ['const s = library.report();', 's.add(error);', 's.hasErrors()'],
    ['const s = library.report();', 's.error = error;', 's.error'],
    ['', 'rows.failed = true;', 'rows.failed'],
    ['', 'r.error = error;', 'rows.some((r) => r.error)'],
    ['const c = new AbortController();', 'c.abort(error);', 'c.signal.aborted'],
    ["let text = '';", 'text += error.message;', 'text'],
    ['let text;', 'text = error.message;', 'text !== undefined'],
    ['let text;', 'text = `failed: ${error}`;', 'text'],
    ['let bad;', 'bad = new library.Failure(error);', 'bad'],
    ['let bad;', 'bad = library.toError(error);', 'bad'],
    ['let st = library.Ok;', 'st = library.Failed;', 'st === library.Failed'],
    ['let lost = 0;', 'lost += r.messages.length;', 'lost > 0'],
  ]);

  itReports('no-commit-after-failed-send', program, [
    ['let n = 0;', 'n++;', 'n > 3'],
    ['const s = { failed: 0 };', 's.failed++;', 'rows.dry'],
  ]);
});

describe('the results of sends that have all settled', () => {
  const program = (check = '', helpers = ''): string => `${KAFKAJS}
${helpers}
export async function run(rows) {
  const tx = await producer.transaction();
  try {
    const results = await Promise.allSettled(rows.map((r) => tx.send(r)));
    ${check}
  } catch (error) {
    await undo(tx);
    throw error;
  }
  await tx.commit();
}
`;

  itLeavesAlone(program, [
    [
      `for (const [i, r] of results.entries())
        if (r.status === 'rejected') throw new Error(rows[i], { cause: r.reason });`,
    ],
    [
      "for (let i = 0; i < results.length; i++) if (results[i].status === 'rejected') throw results[i].reason;",
    ],
    [
      `for (let i = 0; i < rows.length; i++) {
        const r = results[i];
        if (r.status === 'rejected') throw r.reason;
      }`,
    ],
    ["for (const i in results) if (results[i].status === 'rejected') throw results[i].reason;"],
    ["const i = results.findIndex((r) => r.status === 'rejected'); if (i >= 0) throw results[i].reason;"],
    ["const i = results.findIndex((r) => r.status === 'rejected'); if (i !== -1) throw results[i].reason;"],
    [
      `const bad = rows.filter((_r, i) => results[i].status === 'rejected');
      if (bad.length) throw new Error('x');`,
    ],
    [
      'const { rejected } = Object.groupBy(results, (r) => r.status); if (rejected) throw rejected[0].reason;',
    ],
    [
      "const [bad] = _.partition(results, (r) => r.status === 'rejected'); if (bad.length) throw bad[0].reason;",
    ],
    ['library.assertAll(results);'],
    ["if (results.map((r) => r.status).includes('rejected')) throw new Error('x');"],
    ['const errors = results.map((r) => r.reason).filter(Boolean); if (errors.length) throw errors[0];'],
    [
      `const errors = results.reduce((all, r) => (r.status === 'rejected' ? all.concat(r.reason) : all), []);
      if (errors.length) throw errors[0];`,
    ],
    [
      `const n = results.reduce((n, r) => n + (r.status === 'rejected' ? 1 : 0), 0);
      if (n > 0) throw new Error('x');`,
    ],
    [
      "let n = 0; for (const r of results) if (r.status === 'rejected') n++; if (n > 0) throw new Error('x');",
    ],
    [
      "let n = 0; results.forEach((r) => { if (r.status === 'rejected') n += 1; }); if (n) throw new Error('x');",
    ],
    [
      `const bad = [];
      results.forEach((r, i) => {
        if (r.status === 'rejected') bad.push(i);
      });
      if (bad.length) throw new Error('x');`,
    ],
    ["if (results.some((r) => 'reason' in r)) throw new Error('x');"],
    [
      'const bad = []; results.forEach((r) => collect(bad, r)); if (bad.length) throw bad[0];',
      'function collect(all, r) { if (r.reason) all.push(r.reason); }',
    ],
  ]);

  itReports('no-commit-after-failed-send', program, [
    ["for (const [i, r] of results.entries()) if (r.status === 'rejected') console.warn(i, r.reason);"],
    ["for (let i = 0; i < results.length; i++) if (results[i].status === 'rejected') console.warn(i);"],
    ["if (results.every((r) => r.status === 'rejected')) throw new Error('x');"],
  ]);
});

describe('an abort that depends on how far the attempt has come', () => {
  const program = (before = '', step = '', isOpen = '', helpers = ''): string => `${KAFKAJS}
${helpers}
export async function run(rows, job) {
  ${before}
  const tx = await producer.transaction();
  try {
    await tx.send(rows);
    ${step}
    await tx.commit();
  } catch (error) {
    if (${isOpen}) await undo(tx);
    throw error;
  }
}
`;

  itLeavesAlone(program, [
    ["job.phase = 'sending';", "job.phase = 'committing';", "job.phase !== 'committing'"],
    ['let p = library.Sending;', 'p = library.Committing;', 'p === library.Sending'],
    ['const s = { tx: { ending: false } };', 's.tx.ending = true;', '!s.tx.ending'],
    ['let at;', 'at = Date.now();', 'at === undefined'],
    ['S.ending = false;', 'S.ending = true;', '!S.ending', 'class S { static ending = false; }'],
    ['let p = P.A;', 'p = P.B;', 'p < P.B', 'enum P { A, B }'],
  ]);

  itReports('no-abort-after-commit', program, [
    ['let p = P.A;', 'p = P.B;', 'p !== P.C', 'enum P { A, B, C }'],
  ]);
});

describe('a condition that has no bearing on the error', () => {
  const program = (body = '', helpers = ''): string => `${KAFKAJS}
${helpers}
export async function run(rows, options) {
  ${body}
}
`;

  itLeavesAlone(program, [
    [
      `while (rows.length > 0) {
        const s = rows.slice(0, 50);
        await write(s.map(library.m));
        rows.splice(0, s.length);
        try {
          await library.mark(s);
        } catch {
          options.n++;
        }
      }`,
    ],
  ]);

  itReports('require-application-recoverable-path', program, [
    ['let ok = true; try { await write(rows); } catch (error) { ok = false; } console.log(ok);'],
    [
      'try { await write(rows); } catch (error) { options.cache.clear(); } if (options.verbose) library.done();',
    ],
    [
      `try {
        await write(rows);
      } catch (error) {
        if (!options.warned) {
          options.warned = true;
          console.warn(error);
        }
      }`,
    ],
    [
      `try {
        await write(rows);
      } catch (error) {
        if (error instanceof KafkaJSNumberOfRetriesExceeded && options.onError) options.onError(error);
      }`,
    ],
    [
      `try {
        await write(rows);
      } catch (error) {
        const level = error.retriable ? 'warn' : 'error';
        console[level](describe(error));
      }`,
      `function describe(error) {
        const parts = [error.name];
        if (error.stack) parts.push(error.stack);
        if (error.code > 0) parts.push(error.code);
        return parts.join();
      }`,
    ],
    [
      'try { await write(rows); } catch (error) { console.error(describe(error)); }',
      `function describe(error) {
        const text = JSON.stringify(error);
        return text.length > 100 ? text.slice(0, 100) : text;
      }`,
    ],
    [
      `let last;
      try {
        await write(rows);
      } catch (error) {
        last = error.message;
      }
      if (last) console.error(last);`,
    ],
  ]);

  itReports('require-transaction-end', program, [
    [
      'const p = make(); await go(p);',
      'export async function go(p) { const tx = await p.transaction(); await tx.send({}); await tx.commit(); }',
    ],
  ]);

  itReports('no-abort-after-commit', program, [
    [
      `const tx = await producer.transaction();
      try {
        while (rows.length > 0) await tx.send(rows.shift());
        await tx.commit();
      } catch (error) {
        await undo(tx);
        throw error;
      }`,
    ],
    [
      `const tx = await producer.transaction();
      let n = 0;
      try {
        for (const r of rows) {
          await tx.send(r);
          n++;
        }
        await tx.commit();
      } catch (error) {
        if (n > 0) console.warn(n);
        await undo(tx);
        throw error;
      }`,
    ],
    [
      `const tx = await producer.transaction();
      let c;
      try {
        await tx.send(rows);
        c = await library.connect();
        await tx.commit();
      } catch (error) {
        if (c) await c.query('ROLLBACK');
        await undo(tx);
        throw error;
      }`,
    ],
  ]);
});

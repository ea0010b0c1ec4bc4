import { describe, expect, it } from 'vitest';
import { CONFLUENT, consumed, CONSUMER, WRITE } from '../../../harness/fix-preludes.ts';
import { messagesOf } from '../../../harness/lint.ts';

/** What the report of a program's swallowed error offers. */
function offerIn(code: string): 'autofix' | 'suggestion' | 'nothing' {
  const messages = messagesOf(`${CONFLUENT}\n${WRITE}\n${code}`, 'program.ts', 'recommended').filter(
    ({ ruleId }) => /recoverable-path|failed-send|rewind/.test(ruleId ?? ''),
  );
  expect(messages).toHaveLength(1);
  const { fix, suggestions: [first] = [] } = messages[0] ?? {};
  if (fix || !first) return fix ? 'autofix' : 'nothing';
  return 'suggestion';
}

const SWALLOWS = '(m) { try { await write(m); } catch (e) { console.error(e); } }';
const callback = (body: string): string => consumed(`export async function handle(m) { ${body} }`);

describe('a swallowed error is rethrown', () => {
  const program = (use: string): string => `async function place${SWALLOWS}\n${use}`;

  it.each([
    `${CONSUMER}.run({ eachMessage: place });`,
    `${CONSUMER}.run({ eachBatch: (m) => place(m) });`,
    callback('await place(m); console.info(m);'),
    callback('try { await place(m); } finally { library.lock.release(); }'),
  ])('by a suggestion in a consumer, which the help tells to exit: %s', (use) => {
    expect(offerIn(program(use))).toBe('suggestion');
  });

  it('by a suggestion where a caller runs other code for it', () => {
    expect(
      offerIn(
        program('export async function run(m) { try { await place(m); } catch (e) { library.stop(e); } }'),
      ),
    ).toBe('suggestion');
  });

  it.each([
    'export async function run(m, next) { try { await place(m); } catch (e) { next(e); } }',

    'place([]).catch(() => process.exit(1));',
  ])('by a suggestion when every caller handles it: %s', (use) => {
    expect(offerIn(program(use))).toBe('suggestion');
  });

  it.each([
    'export { place };',
    'export default place;',
    'module.exports = place;',
    'export async function run(m) { await place(m); }',
    `${CONSUMER}.run({ eachMessage: place }); export { place };`,
  ])('by a suggestion when a caller is unknown: %s', (use) => {
    expect(offerIn(program(use))).toBe('suggestion');
  });

  it('by a suggestion when the rejection ends a script', () => {
    expect(offerIn(program('async function main() { await place([]); await place([1]); } main();'))).toBe(
      'suggestion',
    );
  });

  it('by a suggestion when unknown callers get such errors of the same operations already', () => {
    const code = `export async function place${SWALLOWS}`;

    expect(
      offerIn(code.replace('console.error(e);', 'if (e.code === ErrorCodes.ERR__FENCED) throw e; $&')),
    ).toBe('suggestion');
  });

  const RETHROWS =
    'async function run(m) { try { await place(m); } catch (e) { console.warn(e); throw e; } }';

  it('by a suggestion when unknown callers get the errors of a handler that rethrows already', () => {
    expect(offerIn(program(`export ${RETHROWS}`))).toBe('suggestion');
  });

  it.each([
    callback('place(m);'),
    'export const handler = library.wrap(place);',
    'place([]); export const other = () => write([]);',
    'async function main() { await place([]); library.lock.release(); } main();',
    callback('await place(m); library.lock.release();'),
    callback('for (const one of m) await place(one);'),
    callback('try { await library.work(); } finally { await place(m); }'),
    'setInterval(async () => { await place([]); }, 1000);',
    callback(
      'let failure; try { await place(m); } catch (e) { failure = e; } if (failure) throw failure; library.lock.release();',
    ),
    `${RETHROWS} export const start = (m) => { run(m); };`,
    callback('try { await place(m); } catch (e) { library.stop(e); return; } library.lock.release();'),
  ])('not at all when a caller would be harmed: %s', (use) => {
    expect(offerIn(program(use))).toBe('nothing');
  });

  // A rejection is not followed through `Promise.all` or a wrapper of the same file.
  it.each([
    callback('await Promise.all(m.map((one) => place(one)));'),
    `async function timed(work) { await work(); }\n${callback('await timed(() => place(m));')}`,
  ])('not at all in a consumer that calls it indirectly: %s', (use) => {
    expect(offerIn(program(use))).toBe('nothing');
  });

  it.each(['private', 'public'])('by a suggestion in a %s method', (modifier) => {
    const code = `export class Orders {
      start() { return ${CONSUMER}.run({ eachMessage: this.place.bind(this) }); }
      ${modifier} async place${SWALLOWS}
    }`;

    expect(offerIn(code)).toBe('suggestion');
  });
});

describe('a swallowed send is rethrown', () => {
  const exported = `export async function run(m) {
    const tx = await producer.transaction();
    try { await tx.send(m).catch(() => {}); } catch (e) { await undo(tx); throw e; }
    await tx.commit();
  }`;

  it('not at all in a consumer callback that would keep its producer after the abort', () => {
    expect(offerIn(consumed(exported))).toBe('nothing');
  });

  it('by a suggestion in an exported function', () => {
    expect(offerIn(exported)).toBe('suggestion');
  });
});

import { describe, expect, it } from 'vitest';
import { CONFLUENT, WRITE } from './preludes.js';
import { messagesOf } from '../lint.js';
import { consumed } from '../rules/clients.js';

/** What the only report of a program offers. */
function offerIn(code: string): 'autofix' | 'suggestion' | 'nothing' {
  const messages = messagesOf(`${CONFLUENT}\n${WRITE}\n${code}`, 'program.ts', 'recommended').filter(
    ({ severity }) => severity === 2,
  );
  expect(messages).toHaveLength(1);
  return messages[0]?.fix ? 'autofix' : messages[0]?.suggestions ? 'suggestion' : 'nothing';
}

const SWALLOWS = '(m) { try { await write(m); } catch (e) { console.error(e); } }';
const callback = (body: string): string => consumed(`export async function handle(m) { ${body} }`);

describe('a swallowed error is rethrown', () => {
  const program = (use: string): string => `async function place${SWALLOWS}\n${use}`;

  it.each([
    'library.consumer.run({ eachMessage: place });',
    'library.consumer.run({ eachBatch: (m) => place(m) });',
    callback('await place(m); console.info(m);'),
    callback('await Promise.all(m.map((one) => place(one)));'),
    callback('try { await place(m); } finally { library.lock.release(); }'),
    `async function timed(work) { await work(); }\n${callback('await timed(() => place(m));')}`,
    'export async function run(m) { try { await place(m); } catch (e) { library.stop(e); } }',
    'place([]).catch(() => process.exit(1));',
  ])('by an autofix when every caller handles it: %s', (use) => {
    expect(offerIn(program(use))).toBe('autofix');
  });

  it.each([
    'export { place };',
    'export default place;',
    'module.exports = place;',
    'export async function run(m) { await place(m); }',
    'export async function run(m) { try { await place(m); } catch (e) { console.warn(e); throw e; } }',
    'export const handler = library.wrap(place);',
    'library.consumer.run({ eachMessage: place }); export { place };',
  ])('by a suggestion when a caller is unknown: %s', (use) => {
    expect(offerIn(program(use))).toBe('suggestion');
  });

  it.each([
    callback('place(m);'),
    callback('await place(m); library.lock.release();'),
    callback('for (const one of m) await place(one);'),
    callback('try { await library.work(); } finally { await place(m); }'),
    'setInterval(async () => { await place([]); }, 1000);',
  ])('by no autofix when a caller would be harmed: %s', (use) => {
    expect(offerIn(program(use))).not.toBe('autofix');
  });

  it.each([
    ['private', 'autofix'],
    ['public', 'suggestion'],
  ])('in a %s method by: %s', (modifier, offer) => {
    const code = `export class Orders {
      start(consumer) { return consumer.run({ eachMessage: this.place.bind(this) }); }
      ${modifier} async place${SWALLOWS}
    }`;

    expect(offerIn(code)).toBe(offer);
  });
});

describe('a swallowed send is rethrown', () => {
  const exported = `export async function run(m) {
    const tx = await producer.transaction();
    try { await tx.send(m).catch(() => {}); } catch (e) { await undo(tx); throw e; }
    await tx.commit();
  }`;

  it('by an autofix in a consumer callback', () => {
    expect(offerIn(consumed(exported))).toBe('autofix');
  });

  it('by a suggestion in an exported function', () => {
    expect(offerIn(exported)).toBe('suggestion');
  });
});

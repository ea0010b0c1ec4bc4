import { createRequire } from 'node:module';
import { Linter } from 'eslint';
import { Rolldown } from 'tsdown';
import { describe, expect, it } from 'vitest';
import plugin from '../../../../../src/index.js';
import { checked, FLOATING, KAFKAJS, placesIn, RULE } from '../../../../harness/checked.js';
import { invoked } from '../../../../harness/invoked.js';
import { project } from '../../../../harness/temporary-project.js';

describe('generated files', () => {
  it('are named, and the others are still checked', async () => {
    const cwd = project({ 'a.js': FLOATING, 'large.js': FLOATING + 'f();\n'.repeat(400_000) });
    const resolve = { alias: { kafkajs: createRequire(import.meta.url).resolve('kafkajs') } };
    for (const output of [{ file: 'bundle.js' }, { file: 'small.js', minify: true }]) {
      await Rolldown.build({ cwd, input: 'a.js', platform: 'node', resolve, output });
    }
    const result = await checked(cwd);

    expect(placesIn(result)).toEqual([`a.js:6 ${RULE}`]);
    expect(result.notes).toEqual([
      { kind: 'bundle', file: 'bundle.js', message: 'The file is not analysed, because it is a bundle.' },
      {
        kind: 'unchecked',
        reason: 'too-large',
        file: 'large.js',
        message:
          'The transactions of this file are not checked, because it is larger than 2 MB. Move them to a smaller file, or pass `--ignore-pattern` if it is generated.',
      },
      { kind: 'minified', file: 'small.js', message: 'The file is not analysed, because it is minified.' },
    ]);
    for (const command of ['check', 'check -f github', 'check -f gitlab', 'map', 'explain']) {
      const { code, out, err } = await invoked([...command.split(' '), 'bundle.js'], cwd);
      expect([code, out + err]).toEqual([0, expect.stringContaining('because it is a bundle')]);
    }
  });

  describe('over 2 MB', () => {
    const PADDING = `// ${'-'.repeat(100)}\n`.repeat(20_000);
    const JAVA_API =
      'await link.beginTransaction(); await link.send({ topic, value }); await link.commitTransaction();\n';

    it.each([
      ['a transaction of kafkajs', FLOATING + PADDING, true],
      ["a transaction of the Java client's API", JAVA_API + PADDING, true],
      ['Kafka, but no transaction', KAFKAJS + PADDING, false],
      ["a database's transaction", `await db.transaction(save); res.send('saved');\n${PADDING}`, false],
      ['a bundle', `var __commonJS = () => {};\n${FLOATING}${PADDING}`, false],
      ['minified code', `${FLOATING};if(a)b();if(a)b();if(a)b('${'-'.repeat(2_000_000)}')`, false],
    ])('are reported only if they hold a transaction of their own: %s', async (_name, text, isReported) => {
      const cwd = project({ 'large.js': text });
      const rules = { 'kafka/require-complete-analysis': 'error' } as const;
      const messages = new Linter({ cwd }).verify(text, { plugins: { kafka: plugin }, rules }, 'large.js');

      expect((await checked(cwd, '--error-on-unchecked')).code).toBe(isReported ? 1 : 0);
      expect(messages.map(({ message }) => message)).toEqual(
        isReported
          ? [
              'This file exceeds the limit of 2,000,000 bytes, so its transactions were not checked. Move them to a smaller file, or ignore this one if it is generated.',
            ]
          : [],
      );
    });
  });

  it('without Kafka get a note only if an argument names them', async () => {
    const cwd = project({
      'chart.js': 'var __commonJS = () => {};',
      'menu.js': ';if(a)b()'.repeat(200),
      'table.js': 'f();\n'.repeat(500_000),
    });

    expect(await checked(cwd)).toMatchObject({ code: 0, notes: [] });
    expect((await checked(cwd, 'menu.js')).notes).toMatchObject([{ kind: 'minified' }]);
  });

  it.each([
    ['webpack 4', 'a[b].call(c.exports, c, c.exports, d)'],
    ['webpack 5', 'a[b](c, c.exports, d)'],
    ['Browserify', 'a[b][0].call(\n  c.exports,\n  function (e) {},\n  c,\n)'],
  ])('include a minified bundle of %s that a formatter has expanded', async (_, call) => {
    const cwd = project({ 'a.js': `function d(b) {\n  return ${call}, c.exports;\n}\n${FLOATING}` });

    expect(await checked(cwd)).toMatchObject({ code: 0, notes: [{ kind: 'bundle' }] });
  });

  it('are not followed as imports', async () => {
    const coverageWith = async (head: string): Promise<readonly object[]> => {
      const folder = project({
        'package.json': '{ "dependencies": { "kafkajs": "2" } }',
        'lib.js': head + FLOATING,
        'a.js': "import { publish } from './lib.js'; try { await publish(); } catch {}",
      });
      return (await checked(folder, 'a.js')).coverage;
    };

    expect(await coverageWith('')).toHaveLength(1);
    expect(await coverageWith('var __commonJS = () => {};\n')).toEqual([]);
  });

  it.each([
    ['a source map', `//# sourceMappingURL=data:application/json;base64,${'A'.repeat(9000)}`],
    ['a long line of data', `const rows = [${'{a:1},'.repeat(900)}];`],
    ['a mention of a bundler', 'const isBundled = typeof __webpack_require__;'],
  ])('do not include a source with %s', async (_, line) => {
    expect(await checked(project({ 'a.js': FLOATING + line }))).toMatchObject({ code: 1, notes: [] });
  });
});

describe('a producer that a failed commit can break', () => {
  const service = (
    commit: string,
  ): string => `${KAFKAJS.replace('producer =', 'create = () =>')}export class Orders {
  producer = create();
  async publish() {
    const tx = await this.producer.transaction();
    ${commit}
  }
}`;

  it('is named if it is kept, and the run still passes', async () => {
    const folder = project({ 'a.js': service('await tx.commit();') });

    expect(await checked(folder)).toMatchObject({
      code: 0,
      notes: [
        {
          kind: 'kept-producer',
          line: 7,
          recipeCommand: 'kafka-transactions recipe publisher --client kafkajs --js',
          message: expect.stringMatching(/`this\.producer`.*replace the producer: disconnect it/) as string,
        },
      ],
    });
    expect((await invoked(['check'], folder)).out).toMatch(
      /\nNo errors, 1 note\.\nChecked .*\n1 producer may stay unusable after a failure: see the notes\.\n$/,
    );
  });

  it('is not named if it was taken out of a list and is not put back', async () => {
    const notesWith = async (take: string) => {
      const text = `${KAFKAJS.replace('producer =', 'create = () =>')}const idle = [create()];
export async function publish() {
  const producer = ${take} ?? create();
  const tx = await producer.transaction();
  await tx.commit();
  idle.push(producer);
}`;
      return (await checked(project({ 'a.js': text }))).notes;
    };

    expect(await notesWith('idle.pop()')).toEqual([]);
    expect(await notesWith('idle[0]')).toMatchObject([{ kind: 'kept-producer' }]);
  });

  it('is not named if a flag makes the next call replace it', async () => {
    const text = service('try { await tx.commit(); } catch (error) { this.isBroken = true; throw error; }');
    const replacing = text.replace('const tx', 'if (this.isBroken) this.producer = create();\n$&');

    expect(await checked(project({ 'a.js': text }))).toMatchObject({ notes: [{ kind: 'kept-producer' }] });
    expect(await checked(project({ 'a.js': replacing }))).toMatchObject({ notes: [] });
  });

  it.each([
    'this.producer = create(); throw error;',
    'process.exit(1);',
    'halt.abort(error); throw error;',
    "this.once('failed', restart); this.emit('failed'); throw error;",
  ])('is not named after `%s`', async (recovery) => {
    const text = `${service(`try { await tx.commit(); } catch (error) { ${recovery} }`)}
      const halt = new AbortController();`;

    expect((await checked(project({ 'a.js': text }))).notes).toEqual([]);
  });

  it('is not named if the run has seen that every caller recovers', async () => {
    const files = {
      'package.json': '{ "dependencies": { "kafkajs": "2" } }',
      'a.js': `${service('await tx.commit();')} const orders = new Orders(); export const publish = () => orders.publish();`,
      'b.js': "import { publish } from './a.js'; export const forward = () => publish();",
      'c.js': "import { forward } from './b.js'; forward().catch(() => process.exit(1));",
    };
    const other = { 'd.js': "import { publish } from './a.js'; export const again = () => publish();" };
    const kindsIn = async (folder: string, ...paths: string[]): Promise<string[]> =>
      (await checked(folder, ...paths)).notes.map(({ kind }) => kind);

    expect(await kindsIn(project(files))).toEqual([]);
    expect(await kindsIn(project({ ...files, ...other }))).toEqual(['kept-producer']);
    expect(await kindsIn(project({ ...files, ...other }), 'a.js', 'b.js', 'c.js')).toEqual(['kept-producer']);
  });

  it.each(['kafkajs', 'confluent', 'rdkafka', 'platformatic'])(
    'is not named in the runner for %s',
    async (client) => {
      const { out } = await invoked(['runner', '--client', client], project({}));

      expect(await checked(project({ 'runner.ts': out }))).toMatchObject({ code: 0, notes: [] });
    },
  );
});

it('the terminal shows a note once, with all of its places', async () => {
  const bundle = 'var __commonJS = () => {}, kafka;';

  expect((await invoked(['check'], project({ 'a.js': bundle, 'b.js': bundle }))).out).toContain(
    'note: The file is not analysed, because it is a bundle.\n  a.js\n  b.js\n',
  );
});

it('the summary does not deny transactions below a report', async () => {
  const text = `${KAFKAJS.replace("'t'", 'crypto.randomUUID()')}export { producer };`;

  expect((await invoked(['check'], project({ 'a.js': text }))).out).toMatch(
    /\n1 error\.\nChecked 1 source file\. Preset: strict\.\n$/,
  );
});

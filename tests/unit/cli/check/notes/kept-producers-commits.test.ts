import { describe, expect, it } from 'vitest';
import { checked, KAFKAJS } from '../../../../harness/checked.ts';
import { invoked } from '../../../../harness/invoked.ts';
import { project } from '../../../../harness/temporary-project.ts';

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

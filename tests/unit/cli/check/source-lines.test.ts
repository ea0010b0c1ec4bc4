import { describe, expect, it } from 'vitest';
import { checked, CORRECT, FLOATING, KAFKAJS } from '../../../harness/checked.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const FILES = {
  'package.json': '{ "dependencies": { "kafkajs": "2" } }',
  'lib/end.js': "import 'kafkajs';\r\nexport const end = (tx) => tx.commit();\r\n",
  'a.js': `import { end } from './lib/end.js';
${KAFKAJS}export async function publish() {
  const tx = await producer.transaction();
  try {
    await end(tx);
  } catch (error) {
    await tx.abort().catch(console.error);
    throw error;
  }
}`,
};

describe('the trace of a report', () => {
  it('leads in JSON from the operation in its own file to the wrong action', async () => {
    const { trace = [] } = (await checked(project(FILES))).reports[0] ?? {};
    const spans = trace.map(
      ({ file, line, column, endColumn, source }) =>
        `${file}:${line} ${source.slice(column - 1, endColumn - 1)}`,
    );

    expect([spans[0], spans.at(-1)]).toEqual(['lib/end.js:2 tx.commit()', 'a.js:9 tx.abort()']);
  });

  it('is shown as labelled source lines, before the remedy', async () => {
    const { out } = await invoked(['check'], project(FILES), { columns: 200 });

    expect(out).toContain(`
    ┌ lib/end.js:2:28
  2 │ export const end = (tx) => tx.commit();
    │                            ----------- 1. `);
    expect(out).toMatch(
      /┌ a\.js:7:11\n[^]* 9 │ {3}await tx\.abort.*\n {4}│ {9}\^{10} \d\. .+\n {2}help: Recover /,
    );
  });

  it.each([120, 50])('shows a line once with all of its labels, in %i columns', async (columns) => {
    const text = CORRECT.replace(
      'await tx.commit();',
      'await tx.send(value).catch(() => tx.send(value));\n$&',
    );
    const { out } = await invoked(['check'], project({ 'a.js': text }), { columns });
    const lines = out.split('\n').filter((line) => line.includes('│'));
    const underlined = lines.flatMap((line) => {
      const marks = /[-^]+/.exec(line);
      return marks ? lines[0]?.slice(marks.index, marks.index + 7) : [];
    });

    expect(out.match(/\d │/g)).toEqual(['6 │']);
    expect(lines.join().match(/\d\./g)).toEqual(['1.', '2.', '3.']);
    expect(underlined).toEqual(['tx.send', '() => t', 'tx.send']);
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(columns);
  });

  it('underlines code once that the path reaches twice', async () => {
    const text = CORRECT.replace(
      'await tx.commit();',
      'for (;;) try {\nawait tx.send(value);\nbreak; } catch {}\n$&',
    );

    expect((await invoked(['check'], project({ 'a.js': text }))).out).toContain(`
  7 │ await tx.send(value);
    │       -------------- 1. the send fails with REQUEST_TIMED_OUT
    │                      4. the same records are sent again, without an abort
`);
  });

  it('is a code flow in SARIF', async () => {
    const folder = project(FILES);
    const locations = (await checked(folder)).reports[0]?.trace.map(({ file, line, message }) => ({
      location: {
        physicalLocation: { artifactLocation: { uri: file }, region: { startLine: line } },
        message: { text: message },
      },
    }));

    expect(JSON.parse((await invoked(['check', '-f', 'sarif'], folder)).out)).toMatchObject({
      runs: [{ results: [{ codeFlows: [{ threadFlows: [{ locations }] }] }] }],
    });
  });

  const stepsOf = async (handlers: string): Promise<string[] | undefined> => {
    const text = `${KAFKAJS}async function send(record) {
  const tx = await producer.transaction().catch(() => process.exit(1));
  try { await tx.send(record); }
${handlers}`;
    const { reports } = await checked(project({ 'a.js': text }));
    return reports[0]?.trace.map(({ line, message }) => `${line} ${message}`);
  };

  it('has the test of an inner handler before the outer handler, and the abort between them', async () => {
    expect(
      await stepsOf(`catch (error) {
  if (error.type === 'TOPIC_AUTHORIZATION_FAILED') process.exit(1);
  await tx.abort().catch(console.warn); throw error; }
  await tx.commit().catch(() => process.exit(1)); }
source.on('data', (record) => send(record)
  .catch((error) => record.reject(error)));`),
    ).toEqual([
      '5 the send fails',
      '6 the error is caught here',
      '7 this test chooses the branch',
      '8 the abort succeeds',
      '10 the error comes out of this call',
      '10 the error is caught here',
      '4 the next call begins on the same producer',
    ]);
  });

  it('enters a handler that swallows the error before it reaches its test', async () => {
    expect(
      await stepsOf(`catch (error) {
  if (error.type === 'INVALID_PRODUCER_EPOCH') throw error;
  return tx.abort().catch(console.warn); }
  await tx.commit(); }
export const place = (record) => send(record);`),
    ).toEqual([
      '5 the send fails',
      '6 the error is caught here',
      '7 this test chooses the branch, and the handler neither passes the error on nor replaces the producer',
    ]);
  });

  it('is empty if the report is not about an error', async () => {
    expect(await checked(project({ 'a.js': FLOATING }))).toMatchObject({ reports: [{ trace: [] }] });
  });
});

import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const recovering = (declaration: string, call: string, next: string): string => `${KAFKAJS}
${declaration}
let producer = make();
await producer.connect();
async function publish(messages) {
  try { ${transaction()} } catch (error) { ${call} producer = make(); await producer.connect(); throw error; }
}
export async function run(job, other) { ${HERE} try { await publish(job); } catch { await publish(${next}); } }`;

itTellsApart(
  'no-replay-after-commit',
  [
    ['ensure', 'function ensure(condition, text) { if (!condition) throw new Error(text || "invalid"); }'],
    ['assert', "import assert from 'node:assert';"],
  ].map(([name = '', declaration = '']) =>
    twins(
      `only the replay if ${name}() checks the settings of the new producer`,
      (next) => recovering(declaration, `${name}(process.env.BROKERS);`, next),
      'job',
      'other',
    ),
  ),
);

itTellsApart('require-application-recoverable-path', [
  twins(
    'a function that is named like an assertion and only logs',
    (body) => `${KAFKAJS}
const producer = make();
await producer.connect();
function assertFailed(id) { ${body} }
export async function publish(id, messages) {
  try { ${transaction()} } ${HERE} catch (error) { console.error(error); assertFailed(id); }
}`,
    'console.error(id);',
    'console.error(id); process.exit(1);',
  ),
  twins(
    'a function that may return, unlike one that always throws',
    (body) => `${KAFKAJS}
const producer = make();
await producer.connect();
function fail(id) { ${body} }
export async function publish(id, messages) {
  try { ${transaction()} } ${HERE} catch (error) { console.error(error); fail(id); }
}`,
    "if (!id) throw new Error('no id');",
    "throw new Error(id || 'no id');",
  ),
]);

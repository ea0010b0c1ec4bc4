import { describe } from 'vitest';
import { SERVICE_PRELUDE } from '../../../harness/programs/kafkajs.ts';
import { HERE, itTellsApart, transaction, twins } from '../../../harness/twins.ts';

describe('a shared restart', () => {
  const restarting = (body: string) => (inHandler: string) => `${SERVICE_PRELUDE}
let restarting;
let isUp = false;
async function replace() { producer = make(); await producer.connect(); isUp = true; }
async function restart() { ${body} }
new Worker('q', async ({ data: messages }) => {
  if (!isUp) await restart();
  try { ${HERE} ${transaction()} } catch (error) { ${inHandler} throw error; }
});`;

  itTellsApart(
    'no-defunct-producer-reuse',
    [
      'await (restarting ||= replace().finally(() => { restarting = undefined; }));',
      'if (!restarting) restarting = replace().finally(() => (restarting = null)); return restarting;',
      'restarting ??= (async () => { try { await replace(); } finally { restarting = null; } })(); await restarting;',
    ].map((body) => twins(`a handler without ${body}`, restarting(body), '', 'await restart();')),
  );
});

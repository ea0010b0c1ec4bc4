import { describe } from 'vitest';
import { consumerProgram } from '../../../../harness/consumer-program.ts';
import { fastifyRoute } from '../../../../harness/programs/kafkajs.ts';
import { itTellsApart, twins } from '../../../../harness/twins.ts';

describe('a seek', () => {
  const inHandler = 'await producer.disconnect(); producer = make(); await producer.connect(); throw error;';
  const using = (code: string) => (value: string) =>
    consumerProgram({ inHandler, after: `import { player } from 'video'; ${code.replace('VALUE', value)}` });

  itTellsApart('no-replay-after-commit', [
    ...Object.entries({
      'a variable': 'export const back = (to) => VALUE.seek(to);',
      'an argument': 'const move = (it, to) => it.seek(to); export const back = (to) => move(VALUE, to);',
      'a field':
        'class Remote { constructor(it) { this.it = it; } back(to) { this.it.seek(to); } } new Remote(VALUE);',
      'a destructured argument':
        'const move = ({ it }) => it.seek(0); export const back = () => move({ it: VALUE });',
      'an element':
        'const all = []; all.push(VALUE); export const back = (to) => all.forEach((it) => it.seek(to));',
      'a loop variable': 'export function back(to) { for (const it of [VALUE]) it.seek(to); }',
    }).map(([name, code]) => twins(`another object in ${name}`, using(code), 'player', 'input')),
    twins(
      'an unknown parameter',
      using('export const back = VALUE.seek(0);'),
      '(video) => video',
      '(consumer) => consumer',
    ),
  ]);
});

describe('the state of a connection', () => {
  const reading = (status: string) =>
    fastifyRoute(
      `await producer.connect(); app.get('/', (request, response) => response.send(${status}));`,
      '',
      'await producer.disconnect(); response.code(500).send();',
    );
  const connecting = (value: string) =>
    fastifyRoute(`export const start = () => ${value}.connect();`, '', 'process.exit(1);');
  const ignored = ['no-concurrent-transactions'];

  itTellsApart(
    'no-defunct-producer-reuse',
    [
      twins('a query parameter', reading, 'request.query.closed', 'producer.closed'),
      twins('a database', reading, 'db.isConnected()', 'producer.isConnected()'),
    ],
    ignored,
  );
  itTellsApart(
    'valid-operation-order',
    [twins('the connect of a database', connecting, 'db', 'producer')],
    ignored,
  );
});

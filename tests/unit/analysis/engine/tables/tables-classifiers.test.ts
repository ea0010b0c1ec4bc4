import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const RDKAFKA = `import { promisify } from 'node:util';
import Kafka from 'node-rdkafka';
const producer = new Kafka.Producer({ 'transactional.id': 't' });
const begin = promisify(producer.beginTransaction.bind(producer));
const abort = promisify(producer.abortTransaction.bind(producer));
const commit = promisify(producer.commitTransaction.bind(producer));`;

describe('a classifier that returns an enum', () => {
  const KIND = 'export enum Kind { Abort, Retry, Fatal }';
  const classifier = (rest: string): string => `export function kindOf(error) {
    if (error.isTxnRequiresAbort) return Kind.Abort;
    return error.isRetriable ? Kind.Retry : Kind.${rest};
  }`;
  const writer = (prelude: string): string => `${prelude}
    ${RDKAFKA}
    export async function write(values) {
      for (const value of values) {
        await begin();
        try { await commit(); }
        catch (error) { if (kindOf(error) !== Kind.Abort) throw error; await abort().catch((second) => { throw new AggregateError([error, second]); }); }
      }
    }`;

  it.each<[string, (code: string) => Record<string, string>]>([
    ['the file of the transaction', (code) => ({ 'write.ts': writer(KIND + code) })],
    [
      'another file',
      (code) => ({
        'errors.ts': KIND + code,
        'write.ts': writer("import { Kind, kindOf } from './errors';"),
      }),
    ],
    [
      'another file than the enum',
      (code) => ({
        'kind.ts': KIND,
        'errors.ts': `import { Kind } from './kind';${code}`,
        'write.ts': writer("import { kindOf } from './errors'; import { Kind } from './kind';"),
      }),
    ],
  ])('is followed in %s', (_, filesWith) => {
    const reportsWith = (rest: string): string[] => {
      const project = new TestProject({
        ...filesWith(classifier(rest)),
        'main.ts': "import { write } from './write'; await write(process.argv);",
      });
      return ['write.ts', 'main.ts'].flatMap((file) => project.lint(file));
    };

    expect(reportsWith('Fatal')).toEqual([]);
    expect(reportsWith('Abort')).toEqual(['require-application-recoverable-path']);
  });
});

describe("a guard that tells the client's errors by a property", () => {
  const guarded = (test: string): string => `${RDKAFKA}
    export async function write(work) {
      await begin();
      try { await work(); await commit(); }
      catch (error) {
        if (${test} && !error.isTxnRequiresAbort) process.exit(1);
        await abort().catch(console.error); ${HERE}
        throw error;
      }
    }`;

  itTellsApart('no-abort-after-commit', [
    twins('a property that they lack', guarded, "'status' in error", "'isFatal' in error"),
    twins(
      'the type of a property that they lack',
      guarded,
      "typeof error.status === 'number'",
      "typeof error.errno === 'number'",
    ),
  ]);
});

const CONFLUENT = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't' });
await producer.connect();`;

describe('a predicate that a send and an abort share', () => {
  itTellsApart('no-abortable-handling-around-abort', [
    twins(
      'a list of the errors that need an abort',
      (code) => `${CONFLUENT}
      const isListed = (error) => error.code === 120 || error.code === KafkaJS.ErrorCodes.${code};
      export async function write(record) {
        await producer.transaction();
        try { await producer.send(record); }
        catch (error) {
          if (!isListed(error)) process.exit(1);
          await producer.abort().catch((second) => { if (!isListed(second)) process.exit(1); }); ${HERE}
          throw error;
        }
        await producer.commit();
      }`,
      'ERR__MSG_TIMED_OUT',
      'ERR__TIMED_OUT',
    ),
  ]);
});

describe('an abortable error of a commit', () => {
  const writer =
    (caller: string) =>
    (action: string): string => `${CONFLUENT}
    async function write(record) {
      await producer.transaction();
      await producer.send(record).catch(() => process.exit(1));
      try { await producer.commit(); } ${HERE}
      catch (error) { if (error.code !== 120) process.exit(1); ${action} }
    }
    ${caller}`;
  const looping = writer('for (const record of await load()) await write(record);');
  const ABORT = 'await producer.abort().catch(() => process.exit(1));';

  itTellsApart('require-transaction-end', [
    twins('a loop that does not abort', looping, '', ABORT),
    twins(
      'a job that does not abort',
      writer("require('node-cron').schedule('* * * * *', write);"),
      'throw error;',
      `${ABORT} throw error;`,
    ),
    [
      'a begin that is known to follow',
      looping('return false;'),
      writer('export { write };')('return false;'),
    ],
  ]);
});

/*
 * Writes one small program for each client, operation, category of error and reaction, and judges it with the
 * taxonomy's states. The handler selects one error; all others end the process.
 */
import {
  profileOf,
  variantsInAnyStyle,
  type ClientId,
  type ErrorVariant,
} from '../../../src/clients/index.ts';
import { categoryOfError } from '../../../src/clients/overrides.ts';
import { breaksOnFailedEnd, breaksOnFailedSend } from '../../../src/clients/derived-facts.ts';
import {
  CATEGORIES,
  isAccepted,
  rowOf,
  stateAfter,
  type Category,
  type TransactionState,
} from '../../../src/taxonomy/index.ts';
import { confluent, kafkajs, platformatic, rdkafka } from '../../harness/client-preludes.ts';

const FALLIBLE = ['send', 'sendOffsets', 'commit', 'abort'] as const;
type Fallible = (typeof FALLIBLE)[number];
type Call = Fallible | 'begin';

interface Client {
  readonly program: (code: string) => string;
  readonly calls: Readonly<Record<Call, string>>;
  /** The test that a user would write for an error. */
  readonly testFor: (variant: ErrorVariant) => string | undefined;
}

const ON_HANDLE = {
  begin: 'const tx = await producer.transaction()',
  send: 'await tx.send(job.record)',
  sendOffsets: 'await tx.sendOffsets(job.offsets)',
  commit: 'await tx.commit()',
  abort: 'await tx.abort()',
};

const equals = (path: string, value: unknown): string | undefined =>
  value === undefined ? undefined : `${path} === ${JSON.stringify(value)}`;

const CLIENTS: Readonly<Partial<Record<ClientId, Client>>> = {
  'kip-1050': {
    program: (code) => `import { producer } from 'java-bridge';\n${code}`,
    calls: {
      begin: 'await producer.beginTransaction()',
      send: 'await producer.send(job.record)',
      sendOffsets: 'await producer.sendOffsetsToTransaction(job.offsets, job.group)',
      commit: 'await producer.commitTransaction()',
      abort: 'await producer.abortTransaction()',
    },
    testFor: ({ layers }) => equals('error.name', layers[0].fields['name']),
  },
  kafkajs: {
    program: (code) => kafkajs(`await producer.connect();\n${code}`),
    calls: ON_HANDLE,
    testFor: ({ layers: [error, cause] }) =>
      equals('error.type', error.fields['type']) ?? equals('error.cause?.type', cause?.fields['type']),
  },
  confluent: {
    program: (code) => confluent(`await producer.connect();\n${code}`),
    calls: ON_HANDLE,
    testFor: ({ layers }) => equals('error.code', layers[0].fields['code']),
  },
  rdkafka: {
    program: (code) =>
      rdkafka(`const addOffsets = promisify(producer.sendOffsetsToTransaction.bind(producer));
await promisify(producer.connect.bind(producer))({});
await promisify(producer.initTransactions.bind(producer))();
${code}`),
    calls: {
      begin: 'await begin()',
      send: "producer.produce('orders', null, job.value)",
      sendOffsets: 'await addOffsets(job.offsets, job.consumer)',
      commit: 'await commit()',
      abort: 'await abort()',
    },
    testFor({ layers: [{ fields }] }) {
      const flag = ['isTxnRequiresAbort', 'isFatal', 'isRetriable'].find((name) => fields[name] === true);
      return flag ? `error.${flag}` : equals('error.code', fields['code']);
    },
  },
  platformatic: {
    program: platformatic,
    calls: {
      ...ON_HANDLE,
      begin: 'const tx = await producer.beginTransaction()',
      sendOffsets: 'await tx.addConsumer(job.consumer); await tx.addOffset(job.message)',
    },
    testFor({ inner = [] }) {
      const id = inner.map(({ fields }) => fields['apiId']).find(Boolean);
      return id === undefined ? undefined : `error.findBy?.('apiId', ${JSON.stringify(id)})`;
    },
  },
};

/** A test that only errors of one category pass, preferably one for an error that KIP-1050 lists. */
function testSelecting(
  id: ClientId,
  client: Client,
  failed: Fallible,
  category: Category,
): string | undefined {
  // `produce()` throws at once, and has other errors than the callbacks of `flush()`.
  const variants =
    id === 'rdkafka' && failed === 'send'
      ? profileOf(id).variantsOf(failed, 'sync')
      : variantsInAnyStyle(id, failed);
  const isExclusive = (test: string | undefined): boolean =>
    test !== undefined &&
    variants.every((one) => client.testFor(one) !== test || categoryOfError(id, one, failed) === category);
  return variants
    .filter(({ row }) => row !== 'local' && row !== 'unknown' && rowOf(row).inKip)
    .map(client.testFor)
    .find(isExclusive);
}

/** What a handler does. `again` repeats the failed call, and `leave` silently gives up the job. */
const REACTIONS: readonly (readonly (Call | 'again' | 'leave' | 'exit')[])[] = [
  [],
  ['leave'],
  ['again'],
  ['commit', 'leave'],
  ['abort'],
  ['abort', 'leave'],
  ['abort', 'again'],
  ['exit'],
];

/** After a job, a loop begins the next transaction and a function returns. */
const FORMS = ['loop', 'function'] as const;
type Form = (typeof FORMS)[number];

type Verdict = 'right' | 'wrong' | undefined;

/** Runs the calls that follow a failure, on the assumption that those which are accepted succeed. */
function verdictOf(
  id: ClientId,
  failed: Fallible,
  category: Category,
  calls: readonly Call[],
  form: Form,
): Verdict {
  const isBroken = failed === 'commit' || failed === 'abort' ? breaksOnFailedEnd(id) : false;
  let state: TransactionState | 'open' | 'committed' = isBroken ? 'defunct' : stateAfter(failed, category);
  for (const call of calls) {
    // The client refuses this abort, which ends the process here.
    const refusesAbort = failed === 'commit' || profileOf(id).behaviour.abortProves.includes('not-fenced');
    if (
      call === 'abort' &&
      failed !== 'abort' &&
      refusesAbort &&
      (state === 'defunct' || state === 'in-doubt')
    ) {
      return undefined;
    }
    if (state === 'committed' || (state !== 'open' && !isAccepted(state, call, failed))) return 'wrong';
    state = call === 'abort' ? 'aborted' : call === 'commit' ? 'committed' : 'open';
  }
  if (state === 'aborted' && failed === 'send' && breaksOnFailedSend(id)) {
    // The next transaction can lose records, and only the loop is known to have one.
    return form === 'loop' ? 'wrong' : undefined;
  }
  if (state === 'aborted' || state === 'committed') return 'right';
  // The job was to be discarded anyway, and it is not known whether another follows.
  return failed === 'abort' && form === 'function' && category !== 'application-recoverable'
    ? undefined
    : 'wrong';
}

export interface Case {
  readonly name: string;
  readonly code: string;
  readonly isWrong: boolean;
}

function casesOf(id: ClientId, client: Client, failed: Fallible, category: Category, form: Form): Case[] {
  const test = testSelecting(id, client, failed, category);
  const leave = form === 'loop' ? 'continue' : 'return';
  const statements = { ...client.calls, again: client.calls[failed], leave, exit: 'process.exit(1)' };
  return (test ? REACTIONS : []).flatMap((reaction) => {
    const handler = reaction.map((step) => `${statements[step]};`).join(' ');
    const step = (call: Call): string =>
      call === failed
        ? `try { ${client.calls[call]}; } catch (error) { if (${test}) { console.warn(error); ${handler} } else throw error; }`
        : `${client.calls[call]};`;
    const body = `try {
${step('begin')}
${step('send')}
${failed === 'sendOffsets' ? step('sendOffsets') : ''}
${failed === 'abort' ? `if (job.isCancelled) { ${step('abort')} ${leave}; }` : ''}
${step('commit')}
} catch { process.exit(1); }`;
    const code = client.program(
      form === 'loop'
        ? `export async function work(jobs) { for (const job of jobs) { ${body} } }`
        : `export async function publish(job) { ${body} }`,
    );
    const calls = reaction.flatMap((one) =>
      one === 'leave' || one === 'exit' ? [] : one === 'again' ? failed : one,
    );
    const goesOnToCommit = !reaction.includes('leave') && (failed === 'send' || failed === 'sendOffsets');
    const verdict = reaction.includes('exit')
      ? 'right'
      : verdictOf(id, failed, category, goesOnToCommit ? [...calls, 'commit'] : calls, form);
    const name = `${failed}, ${category}, [${reaction.join(', ')}] in a ${form}`;
    return verdict ? { name, code, isWrong: verdict === 'wrong' } : [];
  });
}

export const MATRIX = Object.entries(CLIENTS).map(([id, client]) => ({
  client: id,
  cases: FALLIBLE.flatMap((failed) =>
    CATEGORIES.flatMap((category) =>
      FORMS.flatMap((form) => casesOf(id as ClientId, client, failed, category, form)),
    ),
  ),
}));

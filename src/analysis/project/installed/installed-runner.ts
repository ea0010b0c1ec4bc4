/* Recognises a printed runner in an installed package. */
import { installedPackageOf } from './installed-paths.ts';
import { runnerCommentIn, type RunnerComment } from '../runner-comment.ts';

/** Code that every runner has. */
const RUNNER_CODE = ['function createTransactionRunner(', 'createProducer must return a new producer'];
/** The first entry whose code a runner has gives its client. */
const CLIENT_CODE = [
  ['rdkafka', 'initTransactions'],
  ['platformatic', 'beginTransaction'],
  ['kafkajs', 'producer.network.request'],
  ['confluent', 'sendBatch'],
] as const;

/** An installed runner is also recognised by its code, because compilers drop the comment. */
export function runnerIn(text: string, file: string): RunnerComment | undefined {
  const comment = runnerCommentIn(text);
  if (comment || installedPackageOf(file) === undefined) return comment;
  const client = CLIENT_CODE.find(([, code]) => text.includes(code))?.[0];
  return client && RUNNER_CODE.every((code) => text.includes(code))
    ? { client, version: 'unknown' }
    : undefined;
}

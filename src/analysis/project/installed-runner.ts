/* Finds a printed runner in an installed package. Such a package is the project's own code, published so that several services share it. */
import { resolve } from 'node:path';
import { isClientPackage } from '../../clients/packages.js';
import { reachableFrom } from '../../support/work-list.js';
import { perEpoch } from './epoch.js';
import { isInside, readSource } from './file-system.js';
import { importsIn } from './import-scan.js';
import { dependenciesIn } from './manifest.js';
import { runnerCommentIn, type RunnerComment } from './runner-comment.js';
import { findModule } from './source-paths.js';

/** The most files that are searched from one entry. */
const MAX_FILES = 100;

/** Only a package that depends on a client is searched. */
export const mayHaveRunner = (folder: string): boolean =>
  [...dependenciesIn(folder).keys()].some(isClientPackage);

/** The folder of the installed package that a file is in. */
export const installedPackageOf = (file: string): string | undefined =>
  /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+(?=[\\/])/.exec(file)?.[0];

/** Code that every runner has, and the first of `CLIENT_CODE` that a client's runner has. */
const RUNNER_CODE = ['function createTransactionRunner(', 'createProducer must return a new producer'];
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

/** The runner that a file of an installed package is, or leads to by relative imports. */
export const runnerBehind = perEpoch((entry): string | undefined => {
  const folder = installedPackageOf(entry);
  if (folder === undefined) return undefined;
  let runner: string | undefined;
  let count = 0;
  reachableFrom([entry], (file) => {
    const text = runner === undefined && count++ < MAX_FILES ? (readSource(file) ?? '') : '';
    if (runnerIn(text, file)) runner = file;
    return importsIn(text).imports.flatMap(({ specifier }) => {
      const next = specifier.startsWith('.') ? findModule(resolve(file, '..', specifier), folder) : undefined;
      return next !== undefined && isInside(folder, next) ? next : [];
    });
  });
  return runner;
});

/** The runner from which a compiled barrel takes one of the runner's names. The helpers with which compilers re-export are not followed. */
export function runnerForwardedBy(barrel: string, name: string): string | undefined {
  const runner = /^(?:createTransactionRunner|TransactionError)$/.test(name)
    ? runnerBehind(barrel)
    : undefined;
  return runner === barrel ? undefined : runner;
}

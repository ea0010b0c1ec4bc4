/* Recognises a module that `kafka-transactions runner` has printed, by the comment at its head. */
import type { ClientId } from '../../clients/index.ts';

/** How the comment's first line names each client. */
const CLIENT_NAMES = [
  ['kafkajs', 'kafkajs'],
  ['confluent', "the KafkaJS API of Confluent's client"],
  ['rdkafka', 'the node-rdkafka API'],
  ['platformatic', '@platformatic/kafka'],
] as const satisfies readonly (readonly [ClientId, string])[];

/** Not anchored to the start of the file, where a project may put its licence or a directive. */
const COMMENT =
  /^\uFEFF?\/\/ Runs Kafka transactions with (.*)\r?\n(?:\/\/.*\r?\n){0,3}\/\/ Printed by `kafka-transactions runner`(?: (\d[\w.+-]*\w))?/m;

export interface RunnerComment {
  readonly client: (typeof CLIENT_NAMES)[number][0];
  /** Undefined for a runner from 0.3.0, whose comment names no version. */
  readonly version: string | undefined;
}

export function runnerCommentIn(text: string): RunnerComment | undefined {
  const [, subject, version] = COMMENT.exec(text) ?? [];
  const client = CLIENT_NAMES.find(([, name]) => subject?.startsWith(name))?.[0];
  return client && { client, version };
}

/** Whether a runner's comment says that its own code is not checked. */
export const isUncheckedRunner = (text: string): boolean =>
  text.includes('// The rules check its callers, and skip this file.') && runnerCommentIn(text) !== undefined;

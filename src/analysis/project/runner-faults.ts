/* The printed runners that are known to lose or double records. */
import { runnerCommentIn, type RunnerComment } from './runner-comment.js';

/** The worst that each can do. The changelog has the details. */
export const RUNNER_FAULTS: readonly (readonly [RunnerComment['client'], version: string, fault: string])[] =
  [
    ['kafkajs', '0.3.0', 'lose or double records when a leader moves or sends overlap'],
    ['kafkajs', '0.4.0', 'lose or double records behind a wrapper that copies the messages'],
    ['kafkajs', '0.5.0', 'commit without a record whose partition the topic lacks'],
    ['kafkajs', '0.6.0', 'lose records that the work changes before it awaits their send'],
    ['confluent', '0.3.0', 'commit work that it rejected'],
    ['confluent', '0.6.0', 'commit wrong offsets if the work changes them before it awaits the call'],
    ['rdkafka', '0.3.0', 'commit work that it rejected'],
    ['rdkafka', '0.4.0', 'commit wrong offsets if the work changes them before it awaits the call'],
    ['rdkafka', '0.5.0', 'commit wrong offsets if the work changes them before it awaits the call'],
    ['rdkafka', '0.6.0', 'commit wrong offsets if the work changes them before it awaits the call'],
    ['platformatic', '0.3.0', 'lose records when sends overlap, and commit work that it rejected'],
    ['platformatic', '0.4.0', 'commit work that it rejected, behind a wrapper that hides events'],
    ['platformatic', '0.5.0', 'lose records that the work changes before it awaits their send'],
    ['platformatic', '0.6.0', 'lose records that the work changes before it awaits their send'],
  ];

/** Names the fault and the command that replaces the file, if it is such a runner. */
export function runnerFaultIn(text: string, file: string): string | undefined {
  const { client, version = '0.3.0' } = runnerCommentIn(text) ?? {};
  const row = RUNNER_FAULTS.find(([one, printed]) => one === client && printed === version);
  if (!row) return undefined;
  const form = /\.[cm]?ts$/.test(file) ? '' : text.includes('module.exports') ? ' --cjs' : ' --js';
  return `This runner is from ${version}, and can ${row[2]}. Print it again with \`kafka-transactions runner --client ${row[0]}${form}\`.`;
}

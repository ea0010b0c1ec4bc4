import { describe, expect, it } from 'vitest';
import { runnerCommentIn } from '../../../../src/analysis/project/runner-comment.ts';
import { RUNNER_CLIENTS, runnerSource } from '../../../harness/runner/runners.ts';

const comment = (version: string): string => `// Runs Kafka transactions with kafkajs, one at a time.
// Printed by \`kafka-transactions runner\`${version}. It is yours to keep and to change.
`;

describe('the comment of a printed runner', () => {
  it.each(RUNNER_CLIENTS)('names the client %s', (client) => {
    expect(runnerCommentIn(runnerSource(client))?.client).toBe(client);
  });

  it.each([
    ['without a version', comment(''), undefined],
    ['with a version', comment(' 0.4.0'), '0.4.0'],
    ['with a prerelease', comment(' 1.0.0-rc.1'), '1.0.0-rc.1'],
    ['below a licence', `/* MIT */\n'use strict';\n${comment(' 0.4.0')}`, '0.4.0'],
    ['as Windows saves it', `\uFEFF${comment(' 0.4.0').replaceAll('\n', '\r\n')}`, '0.4.0'],
  ])('is recognised %s', (_, text, version) => {
    expect(runnerCommentIn(text)).toEqual({ client: 'kafkajs', version });
  });

  it.each([
    ['a mention of the command', '// Printed by `kafka-transactions runner`.'],
    ['another client', comment('').replace('kafkajs', 'kafka-node')],
    ['a string', `const head = ${JSON.stringify(comment(''))};`],
  ])('is not %s', (_, text) => {
    expect(runnerCommentIn(text)).toBeUndefined();
  });
});

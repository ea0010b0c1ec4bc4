import { describe, expect, it } from 'vitest';
import plugin from '../../../../src/index.ts';
import { TestProject } from '../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../harness/twins.ts';

describe('the warning about a producer that is kept', () => {
  const publisher = `${KAFKAJS}\nconst producer = make();\nexport async function publish(messages) { ${transaction()} }`;
  const warningsWith = (files: Record<string, string>): string[] =>
    new TestProject({ 'publisher.js': publisher, ...files }, plugin.configs.strict)
      .messages('publisher.js')
      .map(({ message }) => message);
  const REMEDY =
    'After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts. If a consumer calls this, always exit.';

  it('says so if the callers were not followed', () => {
    expect(
      warningsWith({
        'jobs.js':
          "import { publish } from './publisher.js';\nexport async function nightly() { await publish([]); }",
        'main.js':
          "import * as jobs from './jobs.js';\nfor (const job of Object.values(jobs)) await job().catch(() => process.exit(1));",
      }),
    ).toEqual([
      `A failed commit can leave \`producer\` unusable, and the callers that may recover were not followed. ${REMEDY} If a function of yours recovers, list it in the setting \`surface\`.`,
    ]);
  });

  it("seeks no importers of a library's model", () => {
    const observable = `${publisher.replace('export ', '')}
import { defer, catchError, of } from 'rxjs';
export const run = (messages) => defer(() => publish(messages)).pipe(catchError(() => of(false)));`;

    expect(warningsWith({ 'publisher.js': observable, 'tsconfig.json': '{}' })).toEqual([
      expect.stringContaining('no recovery was found'),
    ]);
  });

  it.each([
    ['there is no caller', {}],
    [
      'only a test imports the file',
      {
        'publisher.test.js': "import { publish } from './publisher.js';\nit('publishes', () => publish([]));",
      },
    ],
    [
      'a route was followed',
      {
        'app.js':
          "import express from 'express';\nimport { publish } from './publisher.js';\nexpress().post('/', async ({ body }) => { await publish(body); });",
      },
    ],
  ])('says that no recovery was found if %s', (_, files) => {
    expect(warningsWith(files).filter((text) => !text.includes('no recovery was found'))).toEqual([]);
  });
});

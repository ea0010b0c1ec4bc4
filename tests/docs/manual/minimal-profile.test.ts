/* The minimal profile in CONTRIBUTING.md. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { messagesWithClient, MINIMAL_PROFILE, publisher, sourcesWithClient } from './added-client.ts';

it("compiles with the project's options", () => {
  const folder = sourcesWithClient();
  const { config } = ts.readConfigFile(path.join(folder, 'tsconfig.json'), (file) =>
    ts.sys.readFile(file),
  ) as {
    config: unknown;
  };
  const { options } = ts.parseJsonConfigFileContent(config, ts.sys, folder);
  const program = ts.createProgram([path.join(folder, 'src/clients/acme.ts')], options);

  const errors = ts.getPreEmitDiagnostics(program);

  expect(errors.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, ' '))).toEqual([]);
});

it('gives a value for each field of `behaviour`, even an optional one', () => {
  const types = readFileSync(new URL('../../../src/clients/profile.ts', import.meta.url), 'utf8');
  const declaration = /^export interface Behaviour \{[^]*?^\}/m.exec(types)?.[0] ?? '';
  const fields = declaration.match(/(?<=^ {2}readonly )\w+/gm) ?? [];

  expect(fields).toContain('resumesAbort');
  expect(fields.filter((field) => !MINIMAL_PROFILE.includes(` ${field}: `))).toEqual([]);
});

it('reports a resend, and accepts the same program without it', () => {
  const programs = ['tx.send(record).catch(() => tx.send(record))', 'tx.send(record)'].map((send) =>
    publisher(`try {
      const tx = await producer.begin();
      await ${send};
      await tx.commit();
    } catch (error) {
      console.error(error);
      process.exit(1);
    }`),
  );

  const results = messagesWithClient(programs.map((code) => ({ code })));

  expect(results.map((messages) => messages.map(({ ruleId }) => ruleId))).toEqual([
    ['kafka-transactions/no-transactional-send-retry'],
    [],
  ]);
});

/*
 * What `runner` and `recipe` share: both print a module that the build has written, for one client and in one
 * of three forms.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { mayHaveRelease } from '../analysis/project/installed/releases.ts';
import { chooseClient, javaScriptFlagAt, type ClientChoice } from './client-choice.ts';
import { packageFolder } from './invocation.ts';
import { writeMessages } from './output.ts';
import type { RecipeClient } from './recipes.ts';
import type { Io } from './terminal/io.ts';
import { UsageError } from './usage-error.ts';

export const MODULE_OPTIONS = {
  client: { type: 'string' },
  js: { type: 'boolean' },
  cjs: { type: 'boolean' },
} as const;

export const moduleOptionsHelp = (offered: readonly RecipeClient[]): string => `Options:
      --client NAME   ${offered.join('|')}
                      By default the one in package.json. confluent is the KafkaJS API of
                      Confluent's client, and rdkafka also serves its RdKafka API
      --js            print an ES module instead of TypeScript
      --cjs           print a CommonJS module instead of TypeScript
  -h, --help          show this help

Exit codes:
  0  printed
  2  invalid usage, or package.json does not tell the client
`;

export interface ModuleChoice extends ClientChoice {
  readonly form: 'ts' | 'js' | 'cjs';
}

export function chooseModule(
  { client, js, cjs }: { readonly client?: string; readonly js?: boolean; readonly cjs?: boolean },
  offered: readonly RecipeClient[],
  cwd: string,
): ModuleChoice {
  if (js && cjs) throw new UsageError('Choose one of --js and --cjs.');
  const javaScript = cjs ? 'cjs' : 'js';
  return { ...chooseClient(client, offered, cwd), form: js || cjs ? javaScript : 'ts' };
}

/**
 * A module's text, with the project's own package of the client in its imports.
 *
 * @param name - The module's path in dist, without its form.
 */
export function moduleText(name: string, { form, imported }: ModuleChoice): string {
  const text = readFileSync(path.join(packageFolder(), 'dist', `${name}.${form}.txt`), 'utf8');
  if (!imported) return text;

  const { original, installed } = imported;
  return text
    .replace(`from '${original}'`, `from '${installed}'`)
    .replace(`require('${original}')`, `require('${installed}')`);
}

function noteTypeScript({ form }: ModuleChoice, io: Io): void {
  const flag = form === 'ts' && javaScriptFlagAt(io.cwd);
  if (flag) {
    writeMessages(
      [`note: Printed TypeScript, but this project has no tsconfig.json. For JavaScript, add ${flag}.`],
      io,
    );
  }
}

/** The oldest release of a client that suits the printed modules, and what goes wrong before it. */
const OLDEST_RELEASES: Partial<Record<ModuleChoice['client'], { release: string; risk: string }>> = {
  kafkajs: {
    release: '2.1.0',
    risk: 'an empty transaction fails, such as the one with which a consumer starts. Upgrade it first.',
  },
  platformatic: {
    release: '2.15.0',
    risk: 'its consumer may deliver the records of aborted transactions. Upgrade it before you consume a topic that is written in transactions.',
  },
};

function warnOfOldClient({ client, imported }: ModuleChoice, io: Io): void {
  const oldest = OLDEST_RELEASES[client];
  if (!oldest || !imported) return;
  const { original } = imported;
  const { release, risk } = oldest;
  if (mayHaveRelease(path.resolve(io.cwd, 'package.json'), original, `>=${release}`)) return;
  writeMessages([`warning: This project's ${original} is older than ${release}, so ${risk}`], io);
}

/** Says on standard error where the printed module does not suit the project. */
export function writeCaveats(choice: ModuleChoice, io: Io): void {
  warnOfOldClient(choice, io);
  noteTypeScript(choice, io);
}

// Runs the command of docs/upgrading.md that finds applied fixes, on a history with harmful fixes.

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { project } from '../../harness/temporary-project.ts';
import { blocksUnder } from '../../harness/manual/rule-documents.ts';

const PAGE = readFileSync(new URL('../../../docs/upgrading.md', import.meta.url), 'utf8');

const BEGIN = 'await producer.beginTransaction();\n';
const SEND = 'await producer.send(record);\n';
const ABORT = 'producer.abortTransaction()';
const resendAfter = (name: string, restart = ''): string =>
  `${BEGIN}try {\n${SEND}} catch (error) {\nif (error.name !== '${name}') throw error;\n${restart}${SEND}}\n`;
const consumerWith = (ending: string): string =>
  `const tx = await producer.transaction();\ntry {\nawait tx.send(record);\n${ending}`;

/** Each file, before and after a commit of its own. */
const FIXES: Readonly<Record<string, readonly [before: string, after: string]>> = {
  'removed retry.js': [resendAfter('TimeoutError'), BEGIN + SEND],
  'src/kept.mjs': [
    `${ABORT}.catch((error) => error.name === 'TransactionAbortableException' ? ${ABORT} : { error });\n`,
    `${ABORT}.catch((error) => { error });\n`,
  ],
  'src/restart.ts': [
    resendAfter('TimeoutException'),
    resendAfter('TimeoutException', `await ${ABORT};\n${BEGIN}`),
  ],
  'src/consumer.tsx': [
    consumerWith('await tx.commit();\n} catch (error) {\nawait tx.abort();\nthrow error;\n}\n'),
    consumerWith('} catch (error) {\nawait tx.abort().catch(log);\nthrow error;\n}\nawait tx.commit();\n'),
  ],
};

const OTHER_EDITS: typeof FIXES = {
  'src/commented.js': [BEGIN, `// Orders\n${BEGIN}`],
  'src/route.js': ['response.send(1);\n', 'response.send(2);\n'],
};

it('shows the commit of each fix, also in a file that has been renamed since, and no other commit', () => {
  const edits = Object.entries({ ...FIXES, ...OTHER_EDITS });
  const cwd = project(Object.fromEntries(edits.map(([file, [before]]) => [file, before])));
  // In a commit hook, git's own variables would point at the project's repository.
  const env = { PATH: process.env['PATH'], GIT_CONFIG_NOSYSTEM: '1' };
  const git = (...args: string[]): Buffer =>
    execFileSync('git', ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', ...args], {
      cwd,
      env,
      stdio: 'pipe',
    });
  git('init');
  git('add', '.');
  git('commit', '-m', 'Commit: start');
  for (const [file, [, after]] of edits) {
    writeFileSync(path.join(cwd, file), after);
    git('commit', '-am', `Commit: ${file}`);
  }
  git('mv', 'src/restart.ts', 'src/publisher.ts');
  git('commit', '-m', 'Commit: rename');

  const command = blocksUnder(PAGE, 'Reviewing applied fixes')[0]?.code ?? '';
  const output = execFileSync('sh', ['-c', command], { cwd, env, encoding: 'utf8' });

  expect(output.match(/(?<=Commit: ).*/g)?.sort()).toEqual(Object.keys(FIXES).sort());
});

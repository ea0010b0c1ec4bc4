import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import plugin from '../../../../../src/index.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { SWALLOWED } from '../../../../harness/main-rules.ts';
import { SHARED_PRODUCER } from '../../../../harness/programs/kafkajs.ts';
import { strictRulesIn } from '../../../../harness/reports.ts';
import { transaction } from '../../../../harness/twins.ts';
import { publisherWith, rulesWithDependencies } from './real-package.ts';

const publisher = (imports: string, handler: string): string => `${imports} ${SHARED_PRODUCER}
  export async function publish(messages) { try { ${transaction()} } catch (error) { ${handler} } }`;

describe('a shutdown library', () => {
  const GRACE =
    "import closeWithGrace from 'close-with-grace'; const closer = closeWithGrace(async () => {});";
  const SHIP = "import { createLightship } from 'lightship'; const ship = await createLightship();";

  it.each([
    [GRACE, 'await closer.close();', 'closer.uninstall();'],
    [SHIP, 'await ship.shutdown();', 'ship.isServerReady();'],
    [
      "import gracefully from 'http-graceful-shutdown'; const stop = gracefully(server);",
      'await stop();',
      '',
    ],
    ["import { gracefulExit as leave } from 'exit-hook';", 'leave(1);', ''],
  ])('ends the process after `%s`', (imports, shutdown, other) => {
    expect(strictRulesIn(publisher(imports, shutdown))).toEqual([]);
    expect(strictRulesIn(publisher(imports, other))).toEqual([SWALLOWED]);
  });

  it.each([
    [GRACE, 'closer.close();'],
    [SHIP, 'ship.shutdown();'],
    ["import { gracefulExit } from 'exit-hook';", 'gracefulExit(1);'],
  ])('returns to the code that follows, after `%s`', (imports, shutdown) => {
    const code = `${imports} ${SHARED_PRODUCER} export async function publish(record) {
      const tx = await producer.transaction();
      try { await tx.send(record); } catch { ${shutdown} }
      await tx.commit();
    }`;

    expect(strictRulesIn(code)).toContain('no-commit-after-failed-send');
  });

  it('gives no error in `recommended` if its hook stops a loop', () => {
    const code = `import exitHook, { gracefulExit } from 'exit-hook'; ${SHARED_PRODUCER}
      let isRunning = true; exitHook(() => { isRunning = false; });
      while (isRunning) { try { ${transaction()} } catch { gracefulExit(1); } }`;

    expect(new TestProject({ 'main.js': code }, plugin.configs.recommended).lint('main.js')).not.toContain(
      SWALLOWED,
    );
  });
});

describe('close-with-grace', () => {
  const SET_UP = 'const shutdown = closeWithGrace(async () => { await producer.disconnect(); });';

  it.each([
    ['^2.5.0', 'await shutdown.close();', false],
    ['^2.5.0', 'const { close } = shutdown; const stop = () => close(); await stop();', false],
    ['^2.5.0', 'await Promise.resolve().then(() => shutdown.close());', false],
    ['^2.5.0', 'shutdown.close();', true],
    ['^2.5.0', 'await shutdown.close().catch(console.error);', false],
    ['^2.5.0', 'shutdown.close().catch(console.error);', true],
    ['^1.3.0', 'await shutdown.close();', true],
  ])('%s: the code after `%s` runs: %s', (range, stop, goesOn) => {
    const name = range.startsWith('^1') ? 'close-with-grace1' : 'close-with-grace';
    const script = `import closeWithGrace from '${name}';
      const producer = { disconnect: () => new Promise(setImmediate) }; ${SET_UP} ${stop} console.log('commit');`;
    const { stdout, status } = spawnSync(process.execPath, ['--input-type=module', '--eval', script], {
      cwd: import.meta.dirname,
      encoding: 'utf8',
    });
    const code = publisherWith(
      `import closeWithGrace from 'close-with-grace'; ${SET_UP}`,
      `try { await tx.send(record); } catch { ${stop} }`,
    );

    expect([status, stdout]).toEqual([0, goesOn ? 'commit\n' : '']);
    expect(rulesWithDependencies(code, { 'close-with-grace': range })).toEqual(
      goesOn ? ['no-commit-after-failed-send'] : [],
    );
  });
});

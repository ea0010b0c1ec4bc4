// Runs a TypeScript file: node scripts/launch.mjs [NODE_OPTION...] FILE [ARGUMENT...]
// It starts another process, so that the script's workers and forks inherit the loader.

import { spawn } from 'node:child_process';

const script = spawn(process.execPath, ['--import=@oxc-node/core/register', ...process.argv.slice(2)], {
  stdio: 'inherit',
});

// The script may have a broker to stop, so wait for it.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => script.kill(signal));
script.on('exit', (status) => (process.exitCode = status ?? 1));

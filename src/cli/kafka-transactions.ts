import { invocationOf } from './invocation.ts';
import { run } from './run.ts';
import { reasonOf } from './usage-error.ts';

let hasLostOutput = false;

for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    // EPIPE: a reader such as `head` may stop before the output ends. Any other failure is reported once.
    if (error.code === 'EPIPE' || hasLostOutput) return;
    hasLostOutput = true;
    process.exitCode = 2;
    if (stream === process.stdout) {
      process.stderr.write(`kafka-transactions: Cannot write to standard output: ${reasonOf(error)}\n`);
    }
  });
}

const cwd = process.cwd();
const io = {
  stdout: process.stdout,
  stderr: process.stderr,
  cwd,
  env: process.env,
  invocation: invocationOf(cwd),
};
void run(process.argv.slice(2), io).then((code) => (process.exitCode = hasLostOutput ? 2 : code));

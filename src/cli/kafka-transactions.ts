import { run } from './run.js';

// A reader such as `head` may stop before the output ends.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
});

const io = { stdout: process.stdout, stderr: process.stderr, cwd: process.cwd(), env: process.env };
void run(process.argv.slice(2), io).then((code) => (process.exitCode = code));

/* `process.kill(process.pid, signal)`. */
import { constantTextOf } from '../domain/values.ts';
import { hasWaitingSignalListener } from '../engine/calls/recovering-listeners.ts';
import { noteWait, runInBackground } from '../engine/errors/late-exits.ts';
import { assumeExit } from '../engine/errors/process-exit.ts';
import type { Native } from '../engine/interpreter.ts';

/**
 * A signal is assumed to end the process. If a listener shuts down gracefully, the caller goes on meanwhile.
 */
export const kill: Native = (interpreter, call) =>
  runInBackground(interpreter, call, interpreter.values.undefined, () => {
    const signal = call.args[1] ? constantTextOf(call.args[1]) : 'SIGTERM';
    const mayBeCaught = signal !== undefined && signal !== 'SIGKILL' && call.state.errors.length > 0;
    if (mayBeCaught && hasWaitingSignalListener(interpreter, signal)) noteWait(interpreter, call.state);
    return assumeExit(interpreter, call);
  });

/* `process.kill(process.pid, signal)`. */
import { constantTextOf } from '../domain/values.js';
import { hasWaitingSignalListener } from '../engine/calls/recovering-listeners.js';
import { noteWait, runInBackground } from '../engine/errors/late-exits.js';
import { assumeExit } from '../engine/errors/process-exit.js';
import type { Native } from '../engine/interpreter.js';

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

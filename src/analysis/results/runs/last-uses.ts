/*
 * Tells whether a failed path is the last one to use its producer. Such a producer needs no recovery:
 *
 *   main().catch(console.error);                             // the script ends
 *   _write(record, _, done) { publish(record).catch(done); } // the error destroys the stream
 */
import type { CheckContext } from '../../checks/check.ts';
import { has, Status, type ErrorRecord } from '../../domain/errors.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import type { Exit, Interpreter } from '../../engine/interpreter.ts';

const STREAM_METHOD = /^_?(?:writev?|transform|flush|final)$/;
const STREAM_CLASS = /^(?:Writable|Duplex|Transform)(?:Stream)?$/;

/** Whether an entry point implements a stream, as `_write()` does. Its error destroys that stream. */
function isStreamMethod({ project, coverage }: Interpreter, { entry }: Exit): boolean {
  const { name = '', at } = coverage.current;
  const names = project.moduleOf(at.file)?.main.names ?? [];
  // The options of a stream's constructor have the same functions, without the underscore.
  return (
    STREAM_METHOD.test(name) &&
    (name.startsWith('_') || entry.kind === 'callback') &&
    [...names].some((used) => STREAM_CLASS.test(used))
  );
}

/**
 * Call this at the exit, and call the function that it returns once all entry points have run.
 *
 * @param propagates - Whether the entry point throws or returns the error.
 */
export function deferIsLastUse(
  { interpreter, fates: { lifetimes } }: CheckContext,
  exit: Exit,
  error: ErrorRecord,
  propagates: boolean,
): () => boolean {
  const isUnhandledRejection = !propagates && !has(error, Status.Caught | Status.Surfaced);
  // A producer that was passed in may still be used by the code that has passed it.
  const isLastCall = !lifetimes.mayRunAgain(exit, error) && !isArgument(error.producer, exit.site);
  const endsStream = isStreamMethod(interpreter, exit) && (propagates || has(error, Status.Surfaced));
  const method = interpreter.coverage.current;
  return () =>
    isUnhandledRejection || isLastCall || (endsStream && !lifetimes.outlives(error.producer, method));
}

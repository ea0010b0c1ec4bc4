/* The sentence for each reason why the analysis is silent. */
import type { StopReason } from '../../analysis/explanation.ts';
import { UNSEEN_WORDS } from '../map/words.ts';

const unknownCode = (callee: string | undefined): string =>
  callee ? `${callee}, which is unknown code` : 'unknown code';

/** Each text takes the quoted name of the function that is called. */
export const REASONS: Readonly<Record<StopReason, (callee: string | undefined) => string>> = {
  passed: (callee) => `passed to ${unknownCode(callee)}`,
  reported: (callee) => `passed to ${callee ?? 'other code'}, which counts as reporting it`,
  'producer-passed': (callee) => `the producer or its transaction is passed to ${unknownCode(callee)}`,
  'unknown-code': (callee) => `depends on ${unknownCode(callee)}`,
  'error-test': () => `${UNSEEN_WORDS['error-test']}, whose result cannot be computed`,
  'state-test': () => `${UNSEEN_WORDS['state-test']}, which may record the failure or the progress`,
  'shared-test': () => `${UNSEEN_WORDS['shared-test']}, which other functions assign`,
  'shared-write': () => `${UNSEEN_WORDS['shared-write']}, to which other code may react`,
  unsettled: () => `${UNSEEN_WORDS.unsettled} after the error`,
  'same-records': () => `${UNSEEN_WORDS['same-records']}: they are fetched again`,
  result: () => 'the function returns a value that may tell its caller of the failure',
  'handed-over': () => 'handed to other code, which may end it',
  held: () => 'a callback, a listener or a call that is not followed may end it',
  outlives: () => 'still open when the function returns, so that other code may end it',
  'unknown-callers': () =>
    'the producer is left unusable, and it is not known whether the callers use it again',
  'lost-producer': () =>
    'the producer is left unusable, but the next call was not seen to begin a transaction on it',
  'clean-up': () => 'the abort cleans up after another error, which is judged first',
  recursion: (callee) => `the path ends at ${callee ?? 'a call'}, because recursion is followed only once`,
  nullish: () => 'the path ends, because it uses a value that seems to be null or undefined',
  'out-of-scope': () => 'the path ends with a ReferenceError',
  refused: () => 'the path ends, because the client refuses this call',
  model: (callee) => `the path ends in ${callee ?? 'a library'}, which is not followed further`,
  'assumed-exit': () => 'the process is assumed to exit here',
  'one-sided': () => 'all of them take the same side of this test',
  'constant-test': () =>
    'this test has a constant result after the failure, so its other side was not followed',
  'recovery-name': (callee) =>
    `${callee ?? 'this call'} is unknown code that may exit or replace the producer, judging by its name`,
  'runs-once': (callee) =>
    `${callee ?? 'this call'} is unknown code, and is assumed to run its callback only once`,
  replaces: () => 'a later call or another path gets a new producer here',
  closes: () => 'a later call or another path closes the producer here',
  stops: () => 'this exits, or stops what would make the next call',
  'refuses-next': () => 'after this, the next call or iteration begins no transaction',
  'failure-listener': () =>
    "a listener or unknown code gets the queue's failures here, and may exit or replace the producer",
  'connection-listener': () => 'this listener may recover when the producer disconnects or connects',
  listener: () => 'a listener that is added here, or through this, may exit or replace the producer',
  event: () => 'the listeners of this event are not all known, and one may exit or replace the producer',
  waiter: () => 'the code that awaits this promise may exit or replace the producer',
  'base-class': () => 'this method of the base class gets the error, and may exit or replace the producer',
  'successful-abort': () => 'this abort has succeeded, and a broken producer would refuse it',
  generator: () => 'this generator is not executed, and may yield a new producer',
  'readiness-flag': () => 'a failed connect skips this assignment, so the next call may make a new producer',
  'task-caller': () => "this function may get a task's error, and exit or replace the producer",
  'close-noticed': () => 'the producer is closed, and other code may notice that through this',
  'may-exit': (callee) => `the process may end in ${unknownCode(callee)}`,
  answer: (callee) => `depends on ${unknownCode(callee)} and may tell the caller of the failure`,
  reader: () => 'this uses what the failure has written, and may react to it',
  'other-path': () => 'another path through this handler passes the error on or recovers',
  lock: () => 'this may be a lock, a queue or a busy flag',
  'lock-name': (callee) => `${callee ?? 'this'} may take a lock, judging only by names`,
  'several-producers': () => 'each call may get another of several producers',
  'duplicate-test': () => 'this test may find out whether the records were written',
  heartbeat: () => 'a success is followed by the same records too, so this counts as a heartbeat',
  checkpoint: () => 'this reads the committed offsets again, which show whether the commit has succeeded',
  rewind: () => 'this may move the consumer, or keep it from delivering the wrong record',
  'dead-letter': () => 'this call counts as a dead letter for the failed record',
  receipt: (callee) =>
    `${callee ?? 'this'} is a receipt for the records, but only the failure leads to code that gets them or the error`,
  'no-retries': () => 'this consumer has no retries, so it restarts from the committed offsets',
  'answered-refusal': () =>
    'the client refuses this abort while the commit is in doubt, and the program may act on that refusal',
  'clean-up-abort': () => 'this abort only cleans up, and the error is handled after it',
};

/* Whether the code that asked an entry point for some work learns that it has failed. */
import { REWOUND } from '../checks/offsets/missing-rewind.js';
import { has, type ErrorRecord, type Reaction } from '../domain/errors.js';
import { fieldNameOf, isNullish, libraryNameOf, type Value } from '../domain/values.js';
import { traitsOf } from '../engine/entry-points/entry-kinds.js';
import { isOnRequest } from '../engine/entry-points/invoke.js';
import type { Exit, Machine } from '../engine/machine.js';
import { reactionsTo } from '../engine/reactions.js';

const STATUS_METHODS = /^(?:status|sendStatus|code|writeHead)$/;

/** Whether a callee is a parameter such as `next`, or sets a status, as `res.status(503).end` does. */
const isResponder = (callee: Value): boolean =>
  isOnRequest(callee) &&
  // A parameter is named by its position, if at all.
  (/^\d*$/.test(fieldNameOf(callee) ?? '') || setsStatus(callee));

const setsStatus = (value: Value | undefined): boolean =>
  value?.kind === 'term' && (STATUS_METHODS.test(fieldNameOf(value) ?? '') || setsStatus(value.args[0]));

/** Whether a value that is stored in an object makes the process fail: `process.exitCode = 1`. */
export const setsExitCode = (target: Value, value: Value): boolean =>
  /^process:?$/.test(libraryNameOf(target) ?? '') && !(value.kind === 'constant' && !value.value);

export function passesFailureOn(m: Machine, { kind, entry, value }: Exit, error: ErrorRecord): boolean {
  if (kind === 'exit' || has(error, REWOUND)) return true;
  const { repeats, overlap, consumes } = traitsOf(entry);
  const isExported = entry.kind === 'exported';
  // A timer or a listener leaves its rejection unhandled, and so may the unknown code that got a callback.
  if (kind === 'throw') return isExported || entry.kind === 'module' || repeats === 'always';
  const isResultUsed = (isExported || overlap === 'requests') && !isNullish(value);
  const isAnswer = ({ kind: effect, callee }: Reaction): boolean =>
    effect === 'result' ? isResultUsed : !!callee && isResponder(callee);
  return !consumes && error.faults.every((fault) => reactionsTo(m, fault).some(isAnswer));
}

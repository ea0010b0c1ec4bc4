/*
 * With kafkajs and Platformatic, `producer.send()` is part of no transaction. Code that tests its errors for
 * KIP-1050's exceptions takes it for a transactional send all the same:
 *
 *   try { await producer.send(record); }
 *   catch (error) { if (error.name === 'TimeoutException') await producer.send(record); }
 */
import type { MethodMember } from '../../../clients/index.ts';
import { stackOf, type Frame, type Interpreter } from '../../engine/interpreter.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import type { ClientCall } from '../events.ts';
import { namesException } from './named-errors.ts';

export const isOutsideSend = ({ membership }: MethodMember): boolean =>
  membership === 'outside' || membership === 'rejects';

/** The function that makes a call, and those of its callers that may catch its error. */
const possibleHandlersOf = (frame: Frame | undefined): IrFunction[] =>
  stackOf(frame)
    .filter(({ closure }, index, stack) => {
      const callee = stack[index + 1];
      return callee === undefined || callee.isInTry || closure.fn.names.has('catch');
    })
    .map(({ closure }) => closure.fn);

/**
 * Whether the code takes a `producer.send()` for a transactional send: its path has no transaction and no
 * other kind of error, and a function that may handle its error names one of KIP-1050's exceptions.
 */
export function isMeantAsTransactional(
  { project }: Interpreter,
  { invocation: { state, frame } }: ClientCall,
): boolean {
  if (state.sessions.some(({ phase }) => phase !== 'unknown')) return false;
  if (!state.errors.every(({ origins }) => origins.every(({ call }) => call?.isOutside))) return false;
  // After a failure of such a send, this one may be its retry.
  if (state.errors.length > 0) return true;
  return possibleHandlersOf(frame).some((fn) => {
    const module = project.moduleOf(fn.at.file);
    return module !== undefined && namesException(module, fn);
  });
}

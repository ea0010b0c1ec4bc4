/*
 * With kafkajs and Platformatic, `producer.send()` is part of no transaction. Code that tests its errors for
 * KIP-1050's exceptions takes it for a transactional send all the same:
 *
 *   try { await producer.send(record); }
 *   catch (error) { if (error.name === 'TimeoutException') await producer.send(record); }
 */
import type { MethodMember } from '../../clients/index.js';
import { stackOf, type Interpreter } from '../engine/interpreter.js';
import type { ClientCall } from './events.js';
import { namesException } from './named-errors.js';

export const isOutsideSend = ({ membership }: MethodMember): boolean =>
  membership === 'outside' || membership === 'rejects';

/**
 * Whether no transaction precedes such a send on its path, and a function on its stack names an exception.
 */
export function isMeantAsTransactional(
  { project }: Interpreter,
  { invocation: { state, frame } }: ClientCall,
): boolean {
  return (
    state.sessions.every(({ phase }) => phase === 'unknown') &&
    state.errors.every(({ origins }) => origins.every(({ call }) => call?.isOutside)) &&
    stackOf(frame).some(({ closure: { fn } }) => {
      const module = project.moduleOf(fn.at.file);
      return module !== undefined && namesException(module, fn);
    })
  );
}

/* Records how each operation is reached: by which entry point, and whether it is behind a lock. */
import type { CheckContext } from '../../checks/check.ts';
import { locksOf, MAY_HOLD_LOCK } from '../../checks/usage/locks.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { kindOf } from '../../kafka/api.ts';
import type { Observer } from '../../kafka/events.ts';
import { isLibraryModel } from '../../models/index.ts';

export interface OperationContext {
  /** The function of the entry point. */
  readonly entry: IrFunction;
  /** Some path has passed what may be a lock or a queue, or it is reached only after an error. */
  readonly mayBeSerialised: boolean;
  /** The entry point has connected NestJS's client first, which replaces a producer that was closed. */
  readonly connectsOwner: boolean;
}

export function recordContexts(
  { interpreter }: CheckContext,
  contexts: Map<Site, OperationContext>,
): Observer {
  /** For each operation that a path without errors reaches, whether one such path may hold a lock. */
  const locked = new Map<Site, boolean>();
  const connecting = new Set<IrFunction>();
  return {
    called({ name, receiver, invocation }) {
      if (name === 'connect' && kindOf(receiver) === 'context' && invocation.state.isOnSuccessPath) {
        connecting.add(interpreter.coverage.current);
      }
    },
    operation({ state, site }) {
      const entry = interpreter.coverage.current;
      // A job queue's worker may run one call at a time, and so may a library on the way, such as a lock.
      const isQueued =
        interpreter.entry?.kind === 'worker' || site.chain.some(({ at }) => isLibraryModel(at));
      if (state.errors.length === 0) {
        locked.set(site, locked.get(site) === true || isQueued || (state.marks & MAY_HOLD_LOCK) !== 0);
      }
      // `locked` has no entry for an operation that is reached only after an error.
      const mayBeSerialised = locked.get(site) ?? true;
      contexts.set(site, { entry, mayBeSerialised, connectsOwner: connecting.has(entry) });
    },
    finish() {
      // Whether a flag or a wait is a lock depends on the code after the begin.
      const locks = locksOf(interpreter);
      for (const [site, context] of contexts) {
        if (locks.flagLockOf(site) ?? locks.releasedLockOf(entrySiteOf(site))) {
          contexts.set(site, { ...context, mayBeSerialised: true });
        }
      }
    },
  };
}

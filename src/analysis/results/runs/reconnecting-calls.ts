/* Records the operations that follow a `connect()` of NestJS's client, which replaces a closed producer. */
import type { CheckContext } from '../../checks/check.ts';
import type { Site } from '../../domain/sites.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { kindOf } from '../../kafka/api.ts';
import type { Observer } from '../../kafka/events.ts';

export function recordReconnectingCalls({ interpreter }: CheckContext, calls: Set<Site>): Observer {
  const connecting = new Set<IrFunction>();
  return {
    called({ name, receiver, invocation }) {
      if (name === 'connect' && kindOf(receiver) === 'context' && invocation.state.isOnSuccessPath) {
        connecting.add(interpreter.coverage.current);
      }
    },
    operation({ site }) {
      if (connecting.has(interpreter.coverage.current)) calls.add(site);
    },
  };
}

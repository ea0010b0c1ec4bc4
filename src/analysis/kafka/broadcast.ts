import type { Machine } from '../engine/machine.js';
import type { Observer } from './events.js';

const ignore = (): undefined => undefined;

/** One observer that passes each event on to all of `observers`. While the machine is muted it passes on only creations, and in a second call only its begin. */
export function broadcast(m: Machine, observers: readonly Observer[]): Required<Observer> {
  const to = <Name extends keyof Observer>(name: Name): Required<Observer>[Name] => {
    const listeners = observers.flatMap(
      (observer) => (observer[name] as ((...args: unknown[]) => void) | undefined) ?? [],
    );
    if (listeners.length === 0) return ignore;
    const isCreation = name === 'created' || name === 'createdConsumer';
    return (...args: unknown[]): void => {
      if (m.previous ? name === 'nextCall' : isCreation || !m.isMuted)
        for (const listener of listeners) listener(...args);
    };
  };
  return {
    created: to('created'),
    createdConsumer: to('createdConsumer'),
    called: to('called'),
    calledForeign: to('calledForeign'),
    operation: to('operation'),
    nextCall: to('nextCall'),
    abandoned: to('abandoned'),
    raised: to('raised'),
    tested: to('tested'),
    branched: to('branched'),
    iterated: to('iterated'),
    awaited: to('awaited'),
    calledUnknown: to('calledUnknown'),
    escaped: to('escaped'),
    readShared: to('readShared'),
    storedShared: to('storedShared'),
    replacing: to('replacing'),
    retained: to('retained'),
    ended: to('ended'),
    step: to('step'),
    exit: to('exit'),
    finish: to('finish'),
  };
}

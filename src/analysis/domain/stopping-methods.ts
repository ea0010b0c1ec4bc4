/**
 * - `library`: a package's server, queue, job or subscription.
 * - `consumer`: a client's consumer, which calls handlers.
 * - `polled-consumer`: a consumer that the program polls. Its next poll throws.
 */
type Stoppable = 'library' | 'consumer' | 'polled-consumer';

/** The methods that stop something, each with what it stops. */
const STOPPED_BY: ReadonlyMap<string, readonly Stoppable[]> = new Map([
  ['close', ['library', 'consumer', 'polled-consumer']],
  ['stop', ['library', 'consumer', 'polled-consumer']],
  ['unsubscribe', ['library', 'consumer', 'polled-consumer']],
  ['disconnect', ['consumer', 'polled-consumer']],
  ['pause', ['library', 'consumer']],
  ['wakeup', ['polled-consumer']],
  ['destroy', ['library']],
  ['cancel', ['library']],
  ['off', ['library']],
  ['offWork', ['library']],
  ['removeListener', ['library']],
  ['removeAllListeners', ['library']],
]);

export const stops = (method: string, target: Stoppable): boolean =>
  STOPPED_BY.get(method)?.includes(target) === true;

/** The methods that stop an object of a library. */
export const STOPPING_METHODS: readonly string[] = [...STOPPED_BY.keys()].filter((method) =>
  stops(method, 'library'),
);

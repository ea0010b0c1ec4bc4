/*
 * Decides whether other code could notice that a producer was closed. A service may close its producer on
 * purpose, fail its health check, and wait to be restarted. fates.ts then accepts the missing replacement:
 *
 *   catch (error) { await producer.disconnect(); isHealthy = false; }
 */
import { looksLikeConnectionEvent } from '../../../name-guesses/clients.ts';
import { lazy } from '../../../../support/memoize.ts';
import type { ErrorOrigin } from '../../../domain/errors.ts';
import type { Site } from '../../../domain/sites.ts';
import type { State } from '../../../domain/state.ts';
import {
  acquisitionSiteOf,
  fieldNameOf,
  Flag,
  hasFlag,
  constantTextOf,
  libraryNameOf,
  untyped,
  type Value,
} from '../../../domain/values.ts';
import { isArgument } from '../../../engine/entry-points/invoke.ts';
import type { Interpreter, Invocation } from '../../../engine/interpreter.ts';
import { ignoredExitCodesOf } from '../../../engine/errors/exit-code.ts';
import { reactionsTo } from '../../../engine/errors/reactions.ts';
import { hasWrites } from '../../../engine/calls/skipped-effects.ts';
import { concernsOnlyConsumer } from '../../../kafka/consumers/polled-consumers.ts';
import { isRelevant } from '../../../engine/calls/relevant-calls.ts';
import type { Location } from '../../../ir/instructions.ts';
import type { Observer } from '../../../kafka/events.ts';
import { settlesMessage } from '../../../project/job-queues.ts';
import { useOfClientMember } from '../../queries/client-members.ts';
import { isExportedOrReturned } from '../../queries/exits.ts';
import { producerKeyOf } from '../../queries/report-sites.ts';
import { overlap } from '../../../domain/variants.ts';

/** The clients' members that tell whether a producer is connected. */
const STATUS_MEMBERS: readonly string[] = ['isConnected', 'closed', 'DISCONNECT'];

const isConnectionEvent = (event: Value): boolean =>
  looksLikeConnectionEvent(constantTextOf(event) ?? fieldNameOf(event) ?? '');

/** Whether a listener is known not to use a client, write shared state or end the process. */
const isPassive = (interpreter: Interpreter, listener: Value): boolean =>
  listener.kind === 'closure' &&
  !listener.fn.names.has('process') &&
  !listener.fn.names.has('delete') && // `producers.delete(tenant)`
  !isRelevant(interpreter, listener) &&
  !hasWrites(interpreter, listener);

/** Its answers are final once all entry points have run. */
export class CloseWatchers {
  /** The listener for each producer's connection, by the place where the producer is created. */
  readonly #listenedTo = new Map<string, Site>();
  /** For each failed operation, the library calls and shared stores on its paths, with their variants. */
  readonly #effects = new Map<Site, Map<Site, bigint>>();
  /**
   * The calls and stores that cannot signal a failure: those that also run after a success, calls on a
   * parameter (`response.send()`), calls that compute an argument (`format` in `log(format(error))`) or an
   * error (`throw new HttpError(503)`), and calls that concern only a consumer
   * (`consumer.seek(partition, offset)`) or a message (`channel.nack()`).
   */
  readonly #nonSignals = new Set<Site>();
  /** A `lastCommit = Date.now()` after a commit, which shows a health check that the commits have stopped. */
  #heartbeat: Site | undefined;

  /** A read such as `producer.isConnected()`, anywhere in the program. */
  readonly #statusRead = lazy(() => useOfClientMember(this.interpreter, STATUS_MEMBERS));

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  #addEffect({ isOnSuccessPath, errors: [error] }: State, effect: Site): void {
    if (isOnSuccessPath) this.#nonSignals.add(effect);
    if (!error || this.#nonSignals.has(effect)) return;
    for (const { site, mask } of error.origins) {
      const effects = this.#effects.get(site) ?? new Map<Site, bigint>();
      this.#effects.set(site, effects.set(effect, mask | (effects.get(effect) ?? 0n)));
    }
  }

  #noteListener(producer: Value, { site, args: [event, listener] }: Invocation): void {
    if (event && listener && isConnectionEvent(event) && !isPassive(this.interpreter, listener)) {
      this.#listenedTo.set(producerKeyOf(untyped(producer)), site);
    }
  }

  readonly observer = {
    called: ({ name, producer, invocation }) => {
      if (name === 'on' || name === 'once') this.#noteListener(producer, invocation);
    },
    // The Java client's API has no events, but a wrapper may: `producer.on('close', () => process.exit(1))`.
    listened: (call) => {
      this.#noteListener(call.receiver, call);
    },
    calledUnknown: (callee, call) => {
      const { state, site, code } = call;
      if (code?.isOperand === true || code?.isThrown === true || isArgument(callee)) {
        this.#nonSignals.add(site);
      }
      if (settlesMessage(libraryNameOf(callee) ?? '')) this.#nonSignals.add(site);
      if (state.errors.length > 0 && concernsOnlyConsumer(this.interpreter, callee, call)) {
        this.#nonSignals.add(site);
      }
    },
    escaped: (state, _values, site) => {
      this.#addEffect(state, site);
    },
    storedShared: (state, value, site) => {
      this.#addEffect(state, site);
      const mayBeTime = hasFlag(value, Flag.Volatile);
      if (mayBeTime && state.hasCommitted) this.#heartbeat = site;
    },
  } satisfies Observer;

  /** A listener that may complete a recovery when the producer connects or disconnects. */
  listenerOf(producer: Value): Site | undefined {
    return this.#listenedTo.get(producerKeyOf(untyped(producer)));
  }

  /** A write or a library call that may signal a failure: `isHealthy = false`, or `rmSync('/run/ready')`. */
  #signalAfter(origin: ErrorOrigin): Site | undefined {
    const exitCodes = ignoredExitCodesOf(this.interpreter);
    const store = reactionsTo(this.interpreter, origin).find(
      ({ kind, site }) => kind === 'store' && !exitCodes.has(site),
    );
    if (store) return store.site;

    for (const [effect, mask] of this.#effects.get(origin.site) ?? []) {
      if (overlap(mask, origin.mask) && !this.#nonSignals.has(effect) && !exitCodes.has(effect)) {
        return effect;
      }
    }
    return undefined;
  }

  /** Where other code may notice the close, if anywhere. */
  watcherOf(producer: Value, origin: ErrorOrigin): Site | Location | undefined {
    const signal = this.#signalAfter(origin) ?? this.#heartbeat;
    if (signal) return signal;
    if (!isExportedOrReturned(this.interpreter, producer)) return this.#statusRead();

    // After `export { producer }`, any importer may test it. Point to its creation, or else the failed call.
    const creation = acquisitionSiteOf(producer);
    return creation ?? origin.site;
  }
}

/*
 * Finds the exported functions that connect the same producer on every call. Their `disconnect()` is no
 * recovery, so swallowed.ts ignores it: the next call connects the failed producer, which stays unusable.
 *
 *   export async function publish(record) {
 *     await producer.connect();
 *     try { await transact(record); } catch { ... } finally { await producer.disconnect(); }
 *   }
 */
import { profileOf } from '../../../../clients/index.ts';
import { has, Status, type ErrorRecord } from '../../../domain/errors.ts';
import { entrySiteOf, type Site } from '../../../domain/sites.ts';
import { creationSiteOf, type Value } from '../../../domain/values.ts';
import type { Interpreter } from '../../../engine/interpreter.ts';
import type { Location } from '../../../ir/instructions.ts';
import type { ClientCall } from '../../../kafka/events.ts';

export class Reconnects {
  /** For each exported entry point, the producers that it connects and has not created. */
  readonly #producers = new Map<Site, Set<Value>>();
  /** The connects that a route or the top level reaches. Their paths show whether another call follows. */
  readonly #connectsWithKnownCallers = new Set<Location>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  readonly called = ({ name, client, producer, invocation: { site, state } }: ClientCall): void => {
    // Only a client that initialises its producer at the first begin keeps the failure across a reconnect.
    // The others refuse a second connect even after a success, or are renewed by it.
    if (name !== 'connect' || profileOf(client).behaviour.initialisedBy !== 'begin') return;
    if (this.interpreter.entry?.kind !== 'exported') this.#connectsWithKnownCallers.add(site.at);
    if (this.#connectsWithKnownCallers.has(site.at) || !state.isOnSuccessPath) return;

    const creation = creationSiteOf(producer);
    const entry = entrySiteOf(site);
    // A producer that the function creates itself is a new one on each call.
    if (creation && entrySiteOf(creation) !== entry) {
      this.#producers.getOrInsert(entry, new Set()).add(producer);
    }
  };

  /** The error with its close turned into a reconnect, if the next call makes one. Otherwise unchanged. */
  afterNextConnect(error: ErrorRecord): ErrorRecord {
    const isOnlyClosed = has(error, Status.ClosedOrReplaced) && !has(error, Status.Replaced);
    if (!isOnlyClosed) return error;

    const isConnectedAgain = error.origins.some(({ site }) =>
      this.#producers.get(entrySiteOf(site))?.has(error.producer),
    );
    if (!isConnectedAgain) return error;
    return { ...error, status: (error.status & ~Status.ClosedOrReplaced) | Status.Reconnected };
  }
}

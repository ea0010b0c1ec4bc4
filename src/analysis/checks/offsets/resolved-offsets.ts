/*
 * Records the calls of `resolveOffset` that come before a commit or after an error. After one, the consumer
 * skips the input of an aborted transaction even if the handler throws.
 */
import type { ErrorOrigin } from '../../domain/errors.ts';
import { hasEnded, isActive } from '../../domain/sessions.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { newMark, type State } from '../../domain/state.ts';
import type { ClientCall, OperationEvent } from '../../kafka/events.ts';

/** The path has resolved an offset of its batch that no transaction has committed. */
const RESOLVED = newMark();

export const hasResolvedEarly = ({ marks }: State): boolean => (marks & RESOLVED) !== 0;

export class ResolvedOffsets {
  /**
   * The first call in each transaction, keyed by its begin. A call outside any transaction is keyed by its
   * entry point.
   */
  readonly #calls = new Map<Site, ClientCall>();
  /** For each entry point, its begin, if it has only one and that is not in a loop. */
  readonly #onlyBegins = new Map<Site, Site | undefined>();
  /** For each failed call, the calls that follow it. */
  readonly #afterErrors = new Map<Site, Set<Site>>();

  noteBegin({ session, state, site, invocation }: OperationEvent): void {
    const entrySite = entrySiteOf(site);
    const isOnly =
      !invocation.isInLoop && (!this.#onlyBegins.has(entrySite) || this.#onlyBegins.get(entrySite) === site);
    this.#onlyBegins.set(entrySite, isOnly ? site : undefined);
    // The previous transaction has committed what was resolved so far.
    if (session.phase === 'committed') {
      state.marks &= ~RESOLVED;
    }
  }

  noteResolve(call: ClientCall): void {
    const { state, site } = call.invocation;
    for (const origin of state.errors.flatMap(({ origins }) => origins)) {
      this.#afterErrors.getOrInsert(origin.site, new Set()).add(site);
    }
    // After an error or the end of a transaction, the call is not early.
    if (state.errors.length > 0 || state.sessions.some(hasEnded)) {
      return;
    }
    state.marks |= RESOLVED;
    const scope = state.sessions.find(isActive)?.begin ?? entrySiteOf(site);
    if (!this.#calls.has(scope)) {
      this.#calls.set(scope, call);
    }
  }

  callsAfter({ site }: ErrorOrigin): Site[] {
    return [...(this.#afterErrors.get(site) ?? [])];
  }

  /**
   * The call for the input of a failed transaction. A call before the begin counts only if one transaction
   * covers the whole batch, and carries its offsets.
   */
  callBefore({ begin }: ErrorOrigin, hasOffsets: boolean): ClientCall | undefined {
    if (!begin) {
      return undefined;
    }
    const coversBatch = hasOffsets && this.#onlyBegins.get(entrySiteOf(begin)) === begin;
    return this.#calls.get(begin) ?? (coversBatch ? this.#calls.get(entrySiteOf(begin)) : undefined);
  }
}

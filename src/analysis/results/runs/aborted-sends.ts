/*
 * Records the sends whose records are meant to be discarded. No fix may move a send into such a transaction.
 *
 *   if (!isValid(order)) { await tx.send(deadLetter); await tx.abort(); return; }
 *
 * An abort that only a later error leads to does not count, if the records are committed otherwise.
 */
import type { Site } from '../../domain/sites.ts';
import type { Term } from '../../domain/values.ts';
import type { Observer } from '../../kafka/events.ts';

export function recordAbortedSends(abortedSends: Set<Site>): Observer {
  const sendsByPayload = new Map<Term, Set<Site>>();
  const committed = new Set<Term>();
  const aborted = new Set<Term>();
  const abortedWithoutError = new Set<Term>();

  return {
    operation({ operation, payload, site, session, state }) {
      if (operation === 'send' && payload) sendsByPayload.getOrInsert(payload, new Set()).add(site);
      if (operation !== 'commit' && operation !== 'abort') return;

      const ifAborted = state.errors.length > 0 ? aborted : abortedWithoutError;
      for (const sent of session.payloads) (operation === 'commit' ? committed : ifAborted).add(sent);
    },
    finish() {
      const neverCommitted = [...aborted].filter((payload) => !committed.has(payload));
      for (const payload of [...abortedWithoutError, ...neverCommitted]) {
        for (const site of sendsByPayload.get(payload) ?? []) abortedSends.add(site);
      }
    },
  };
}

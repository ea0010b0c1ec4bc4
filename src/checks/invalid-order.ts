/* An operation that the producer's known state refuses. It is reported only if every path without an error finds that state. */
import { profileOf } from '../clients/index.js';
import type { Site } from '../domain/sites.js';
import type { OperationEvent } from '../kafka/events.js';
import { relationOf } from '../kafka/transitions.js';
import { certainFaults, type Check, type Report } from './check.js';

type Refusal = 'not-connected' | 'not-initialised' | 'second-init' | 'not-begun' | 'no-transaction' | 'ended';

function refusalOf({ operation, session, state, client, producer }: OperationEvent): Refusal | undefined {
  const { phase, setup, isEscaped, isClosed } = session;
  const { initialisedBy, operationsOn } = profileOf(client).behaviour;
  if (isEscaped || isClosed || operation === 'close') return undefined;
  const unfinished = state.unfinished?.producer === producer ? state.unfinished.step : undefined;
  if (unfinished === 'connect') return 'not-connected';
  if (unfinished === 'begin' && operation !== 'begin') return 'not-begun';
  if (operation === 'init')
    return setup === 'initialised'
      ? 'second-init'
      : setup === 'new' && initialisedBy === 'init'
        ? 'not-connected'
        : undefined;
  if (operation === 'begin') {
    if (initialisedBy === 'connect') return setup === 'new' ? 'not-connected' : undefined;
    return initialisedBy === 'init' && (setup === 'new' || setup === 'connected' || unfinished === 'init')
      ? 'not-initialised'
      : undefined;
  }
  // Platformatic connects by itself.
  if (setup === 'new' && client === 'kafkajs' && operation === 'send') return 'not-connected';
  // An abort after a commit has a rule of its own, and a second abort is clean-up.
  if (phase === 'committed' || phase === 'aborted')
    return operation === 'abort' ? undefined : operationsOn === 'handle' ? 'ended' : 'no-transaction';
  return phase === 'unknown' && setup === 'initialised' && operation !== 'abort'
    ? 'no-transaction'
    : undefined;
}

/** Whether a failed commit is tried again although its handler has aborted the transaction. */
const isCommitAfterAbort = (event: OperationEvent): boolean =>
  event.operation === 'commit' &&
  event.session.phase === 'aborted' &&
  !event.session.isEscaped &&
  event.state.errors.some((error) => relationOf(error, event) === 'retry' && certainFaults(error).length > 0);

export const invalidOrder: Check = ({ report }) => {
  const verdicts = new Map<Site, Report | undefined>();
  return {
    operation(event) {
      const { state, site, client, operation, session } = event;
      const parts = {
        kind: 'invalid-order',
        site,
        client,
        operation,
        call: site,
        related: session.end,
      } as const;
      if (isCommitAfterAbort(event))
        report({ ...parts, detail: session.handle === event.producer ? 'no-transaction' : 'ended' });
      if (state.errors.length > 0 || (verdicts.has(site) && !verdicts.get(site))) return;
      const detail = refusalOf(event);
      verdicts.set(site, detail && { ...parts, detail });
    },
    finish() {
      for (const verdict of verdicts.values()) if (verdict) report(verdict);
    },
  };
};

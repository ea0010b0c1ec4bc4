/*
 * Rule: no-unguarded-abort
 *
 * Reports an abort whose failure hides the error that led to it.
 * The code that would have received the original error receives the abort's error instead.
 *
 * Reported:
 *   try { await tx.send(record); } catch (error) { await tx.abort(); throw error; }
 * Accepted:
 *   try { await tx.send(record); } catch (error) { await tx.abort().catch(console.error); throw error; }
 */
import { addTo } from '../../../support/multimap.js';
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.js';
import { contains, isWithin, type Site } from '../../domain/sites.js';
import { errorsIn } from '../../engine/error-flow.js';
import { certainOrigins, reportError, type Check } from '../check.js';
import { hasUnseenCallers, namedFunctionAround } from '../queries/unseen-callers.js';
import { callFrom } from '../queries/places.js';

/** Where an error ends up: a handler, an unknown call, or `caller` for the caller of the entry point. */
type Recipient = Site | 'caller';

export const unguardedAbort: Check = ({ interpreter, report }) => {
  /** For each abort, where the original error ends up if the abort succeeds. */
  const destinations = new Map<Site, Set<Recipient>>();
  const handlers = new Map<Site, Site | undefined>();
  const suspects: {
    readonly abort: Site;
    readonly recipient: Recipient;
    readonly origin: ErrorOrigin;
    readonly original: ErrorOrigin;
  }[] = [];
  /** For each abort, the handlers that drop the original error in the end. */
  const dropping = new Map<Site, Set<Recipient>>();
  /** The aborts after which a path begins the transaction again. */
  const retried = new Set<Site | undefined>();
  /** For each abort, where an error ends up that the program throws instead of the original one. */
  const substitutes = new Map<Site, Set<Recipient>>();
  /** `throw new Error('gave up')` after the last attempt says less than the abort's error does. */
  const needsOriginal = (abort: Site, recipient: Recipient): boolean =>
    destinations.get(abort)?.has(recipient) === true ||
    (!retried.has(abort) && substitutes.get(abort)?.has(recipient) === true);
  /** A caller that drops the error does not speak for other callers, which may need it. */
  function mayReachOtherCaller(abort: Site, recipient: Recipient): boolean {
    const handler = handlers.get(abort);
    const fn =
      handler?.at.file === interpreter.project.linted.file
        ? namedFunctionAround(interpreter, handler)
        : undefined;
    if (!fn || recipient === 'caller' || !dropping.get(abort)?.has(recipient)) return false;
    return (
      !recipient.chain.some(({ at }) => contains(fn.at, at)) &&
      hasUnseenCallers(interpreter, fn, handlers.keys())
    );
  }
  return {
    operation({ operation, state, site }) {
      for (const { abort } of operation === 'begin' ? state.errors : []) retried.add(abort);
      if (operation === 'abort' && !handlers.get(site)) {
        handlers.set(site, state.errors[0]?.origins[0]?.handler);
      }
    },
    exit({ state, value, kind }) {
      const leaving = errorsIn(interpreter, state, [value], 'all');
      const recipientOf = (error: ErrorRecord): Recipient | undefined =>
        leaving & error.bit ? 'caller' : error.recipient;
      const failure = state.errors.find(({ table }) => table?.operation === 'abort');
      for (const error of state.errors) {
        const { abort } = error;
        const [original] = certainOrigins(error);
        // An error from before the transaction has not led to its abort.
        if (!abort || !original || error === failure || has(error, Status.Restarted)) continue;
        const own = recipientOf(error);
        const reachesCaller = kind !== 'return' || own === 'caller' || has(error, Status.Surfaced);
        const passedOn = error.thrownAs && error.table ? substitutes : destinations;
        if (!failure && own) addTo(reachesCaller ? passedOn : dropping, abort, own);
        const recipient = failure && recipientOf(failure);
        if (!recipient || recipient === own || (own && has(error, Status.Surfaced))) continue;
        for (const origin of certainOrigins(failure)) {
          if (origin.site === abort) suspects.push({ abort, recipient, origin, original });
        }
      }
    },
    finish() {
      for (const { abort, recipient, origin, original } of suspects) {
        if (!needsOriginal(abort, recipient) && !mayReachOtherCaller(abort, recipient)) continue;
        // If the abort's own callback passes on the wrong error, report the abort call, since that callback
        // has to change.
        const site =
          recipient !== 'caller' && isWithin(recipient, abort) ? abort : callFrom(handlers.get(abort), abort);
        const earlier = { ...original, handler: handlers.get(abort), choices: [] };
        reportError({ report }, origin, {
          kind: 'unguarded-abort',
          site,
          offender: abort,
          related: original.site,
          earlier,
        });
      }
    },
  };
};

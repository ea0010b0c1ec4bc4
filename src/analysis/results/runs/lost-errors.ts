/*
 * Records the operations whose callback comes from unknown code, as in
 * `toPromise((done) => producer.commitTransaction(5000, done))`. No check sees what becomes of their errors.
 */
import type { CheckContext } from '../../checks/check.js';
import { userSite } from '../../checks/queries/report-sites.js';
import { isOfTransaction } from '../../domain/errors.js';
import type { Site } from '../../domain/sites.js';
import type { Value } from '../../domain/values.js';
import { isArgument } from '../../engine/entry-points/invoke.js';
import { callbackOf } from '../../kafka/calls/completion.js';
import type { Observer } from '../../kafka/events.js';
import type { Escape } from '../../result.js';
import { lineKeyOf } from '../line-key.js';

export function recordLostErrors({ interpreter }: CheckContext, escapes: Map<Site, Escape>): Observer {
  /** These callbacks may still turn out to be loggers, or imports that can be resolved. */
  const possibleEscapes = new Map<Site, { readonly callback: Value; readonly escape: Escape }>();
  return {
    operation(event) {
      const { call, site, name, method, invocation } = event;
      const callback = callbackOf(event) ?? (method.style === 'callback' ? invocation.rest : undefined);
      // A `term` is a symbolic value. Any other callback is known, and the engine executes it.
      if (callback?.kind !== 'term' || !isOfTransaction(call)) return;
      // Passing an error to the callback of an export or of a route is like throwing it.
      if (isArgument(callback) && interpreter.entry?.kind !== 'callback') return;
      const escape: Escape = {
        at: userSite(site).at,
        begin: call.begin && lineKeyOf(userSite(call.begin).at),
        callee: name,
        specifier: undefined,
        isPassed: true,
        wrapped: undefined,
        isFromCaller: false,
        losesError: true,
      };
      // `rest` stands for spread arguments, as in `producer.commitTransaction(...args)`.
      if (callback === invocation.rest) escapes.set(site, escape);
      else possibleEscapes.set(site, { callback, escape });
    },
    calledUnknown(callee, { state, site: { caller } }) {
      const possibleEscape = caller && possibleEscapes.get(caller);
      // The callback has been called with an error, and has turned out to be unknown code.
      if (caller && possibleEscape?.callback === callee && state.errors.length > 0) {
        escapes.set(caller, possibleEscape.escape);
      }
    },
  };
}

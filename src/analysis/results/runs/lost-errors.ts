/*
 * Records the operations whose callback comes from unknown code, as in
 * `toPromise((done) => producer.commitTransaction(5000, done))`. No check sees what becomes of their errors.
 */
import type { CheckContext } from '../../checks/check.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import { isOfTransaction } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import type { Value } from '../../domain/values.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import { callbackOf } from '../../kafka/calls/completion.ts';
import type { Observer } from '../../kafka/events.ts';
import type { Escape } from '../../result.ts';
import { lineKeyOf } from '../line-key.ts';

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

/*
 * Finds the failures that are handled only if an unknown call handles them:
 *
 *   catch { status.update('failed'); }
 *   catch (error) { tracker.submit(error); }
 */
import { addTo } from '../../../../support/multimap.js';
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../../domain/errors.js';
import { looksLikeAnswer, recoveryNamedBy } from '../../../domain/name-guesses.js';
import type { Site } from '../../../domain/sites.js';
import { nameIn, untyped, type Value } from '../../../domain/values.js';
import { pathOfTerm } from '../../../engine/calls/calls.js';
import { writtenPath } from '../../../engine/calls/logger-calls.js';
import { isOnRequest } from '../../../engine/entry-points/invoke.js';
import type { Interpreter } from '../../../engine/interpreter.js';
import { reactionsTo } from '../../../engine/reactions.js';
import type { Observer } from '../../../kafka/events.js';

export interface UnknownCall {
  readonly site: Site;
  /** As the settings `log` and `surface` spell it, such as `tracker.submit`. */
  readonly name: string;
}

/** Whether unknown code has made a function from the caller's callback, as `once(callback)` does. */
const wrapsCallback = (callee: Value): boolean =>
  callee.kind === 'term' &&
  callee.op === 'call' &&
  callee.args.some((arg) => looksLikeAnswer([nameIn(untyped(arg), 'parameter') ?? '']));

/** `callback(error)` and a route's `response.sendStatus(503)` tell the caller, as a rethrow does. */
const answersCaller = ({ entry }: Interpreter, callee: Value): boolean =>
  nameIn(untyped(callee), 'parameter') !== undefined ||
  wrapsCallback(callee) ||
  (entry?.kind === 'request' && isOnRequest(callee));

export class UnknownHandlers {
  readonly #calls = new Map<Site, UnknownCall>();
  /** For each failed operation, the places that pass its error on. */
  readonly #recipients = new Map<Site, Set<Site>>();

  constructor(private readonly interpreter: Interpreter) {}

  readonly observer: Observer = {
    calledUnknown: (callee, call) => {
      const { state, site } = call;
      if (state.errors.length === 0 || answersCaller(this.interpreter, callee)) return;
      const path = writtenPath(call) ?? pathOfTerm(callee);
      if (
        this.interpreter.models.isSurfacing(path) ||
        looksLikeAnswer(path) ||
        recoveryNamedBy(path) === 'recovers'
      ) {
        return;
      }
      const name = path.filter((part) => part && part !== 'this').join('.');
      this.#calls.set(site, { site, name });
    },
    step: ({ errors }, taint, kind, site) => {
      if (kind !== 'passes-on') return;
      for (const { bit, origins } of errors) {
        for (const origin of bit & taint ? origins : []) addTo(this.#recipients, origin.site, site);
      }
    },
  };

  /** The first unknown call that a failure leads to, unless it has any other effect. */
  onlyHandlerOf(error: ErrorRecord, origin: ErrorOrigin): UnknownCall | undefined {
    const isSurfaced = has(error, Status.Surfaced);
    const recipients = isSurfaced ? this.#recipients.get(origin.site) : [];
    if (!recipients) return undefined;
    const sites = [...recipients, ...reactionsTo(this.interpreter, origin).map(({ site }) => site)];
    const calls = sites.map((site) => this.#calls.get(site));
    return calls.includes(undefined) ? undefined : calls[0];
  }
}

/*
 * Classifies the unknown calls and shared writes that follow a failure. The analysis cannot see what they
 * lead to, so results/runs/failures.ts and fates.ts go by these roles:
 *
 *   restartApplication();  // counts as a recovery, as does a function that the setting `surface` lists
 *   callback(error);       // tells the caller, as a rethrow does
 *   tracker.submit(error); // may lead to a recovery, like `isHealthy = false`, so a warning names it
 */
import type { ErrorOrigin, Reaction } from '../../../domain/errors.ts';
import { loggingNamedBy } from '../../../name-guesses/logging.ts';
import { recoveryNamedBy } from '../../../name-guesses/recovery.ts';
import {
  looksLikeAnswer,
  looksLikeResponse,
  looksLikeResponseClass,
} from '../../../name-guesses/responses.ts';
import type { Site } from '../../../domain/sites.ts';
import type { State } from '../../../domain/state.ts';
import { libraryNameOf, nameIn, ownersOf, untyped, type Value } from '../../../domain/values.ts';
import { overlap } from '../../../domain/variants.ts';
import { pathOfTerm } from '../../../engine/calls/calls.ts';
import { writtenPath } from '../../../engine/calls/logger-calls.ts';
import { concernsOnlyConsumer } from '../../../kafka/consumers/polled-consumers.ts';
import { behaviourOf } from '../../../engine/entry-points/entry-kinds.ts';
import { isOnRequest } from '../../../engine/entry-points/invoke.ts';
import type { Interpreter, Invocation } from '../../../engine/interpreter.ts';
import { reactionsTo } from '../../../engine/errors/reactions.ts';
import { instructionsOf, isCalledForEffect } from '../../../ir/uses.ts';
import type { Observer } from '../../../kafka/events.ts';
import { functionAround } from '../../queries/report-sites.ts';
import { isWriteTested } from './path-effects.ts';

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

/** Whether the entry point handles a server's requests, and a value belongs to its request or response. */
const isOfRequest = ({ entry }: Interpreter, value: Value | undefined): boolean =>
  behaviourOf(entry).overlap === 'requests' && isOnRequest(value);

/** Whether a call constructs, logs, rewinds, responds, or only computes a value, as in `send(text(e))`. */
function isHarmlessCall(
  interpreter: Interpreter,
  callee: Value,
  call: Invocation,
  path: readonly string[],
): boolean {
  const { code, frame, isNew } = call;
  const isLikeLogLine = true; // go by the name alone, whatever the arguments are
  if (isNew || loggingNamedBy(path, isLikeLogLine)) return true;
  if (concernsOnlyConsumer(interpreter, callee, call)) return true;
  if (ownersOf(callee).some((owner) => looksLikeResponseClass(libraryNameOf(owner)))) return true;
  if (isOfRequest(interpreter, callee)) return true;

  const onlyComputes = code && frame && !isCalledForEffect(code, frame.closure.fn);
  return onlyComputes === true;
}

/** Whether an effect gives the error to a parameter, as `next(error)` does. */
const passesErrorToParameter = ({ callee, value }: Reaction): boolean =>
  Boolean(callee && value?.taint && nameIn(untyped(callee), 'parameter'));

export const isHttpErrorStatus = (value: unknown): boolean =>
  typeof value === 'number' && value >= 400 && value < 600;

/** Code that receives the error of a failed operation. */
interface Recipient {
  readonly site: Site;
  /** The variants that it receives. */
  readonly mask: bigint;
}

/** Its answers are final once all entry points have run. */
export class UnseenEffects {
  /** For each failed operation, the code that receives its error. */
  readonly #recipients = new Map<Site, Recipient[]>();
  /**
   * The unknown calls by role: an `answer` tells the caller, a `response` is named like an HTTP response, and
   * a `recovery` is one by its name or by the settings.
   */
  readonly #calls = new Map<'answer' | 'response' | 'recovery', Set<Site>>();
  /** For each operation, the calls and writes after its failure that neither log nor answer. */
  readonly #unexplained = new Map<Site, Set<Site>>();
  /** The calls and writes that a success has too. */
  readonly #onSuccessPath = new Set<Site>();
  /** The writes to a request's own objects, such as `ctx.body = text` and `res.statusCode = 500`. */
  readonly #requestWrites = new Set<Site>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  #noteUnexplained({ errors, isOnSuccessPath }: State, site: Site): void {
    if (isOnSuccessPath) this.#onSuccessPath.add(site);
    for (const origin of errors.flatMap((error) => error.origins)) {
      this.#unexplained.getOrInsert(origin.site, new Set()).add(site);
    }
  }

  readonly observer: Observer = {
    calledUnknown: (callee, call) => {
      if (call.state.isOnSuccessPath) this.#onSuccessPath.add(call.site);
      if (call.state.errors.length === 0) return;

      const path = writtenPath(call) ?? pathOfTerm(callee);
      const recovers = recoveryNamedBy(path, libraryNameOf(callee)) === 'recovers';
      if (recovers || this.interpreter.models.isSurfacing(path)) {
        this.#calls.getOrInsert('recovery', new Set()).add(call.site);
      }
      if (answersCaller(this.interpreter, callee) || looksLikeAnswer(path)) {
        this.#calls.getOrInsert('answer', new Set()).add(call.site);
      } else if (!isHarmlessCall(this.interpreter, callee, call, path)) {
        this.#noteUnexplained(call.state, call.site);
      }
      if (looksLikeResponse(path)) this.#calls.getOrInsert('response', new Set()).add(call.site);
    },
    storedShared: (state, _value, site, target) => {
      if (isOfRequest(this.interpreter, target?.owner)) this.#requestWrites.add(site);
      else this.#noteUnexplained(state, site);
    },
    step: ({ errors }, taint, kind, site) => {
      if (kind !== 'passes-on') return;
      for (const { bit, origins } of errors) {
        if (!(bit & taint)) continue;
        for (const origin of origins) {
          this.#recipients.getOrInsert(origin.site, []).push({ site, mask: origin.mask });
        }
      }
    },
  };

  #isAnswer(site: Site): boolean {
    return this.#calls.get('answer')?.has(site) === true;
  }

  /** The effects on the paths of an error origin that a success does not have. */
  #sitesAfter(origin: ErrorOrigin): Site[] {
    const reactions = reactionsTo(this.interpreter, origin).filter(({ kind }) => kind !== 'result');
    const recipients = (this.#recipients.get(origin.site) ?? []).filter(({ mask }) =>
      overlap(mask, origin.mask),
    );
    return [...new Set([...reactions, ...recipients].map(({ site }) => site))];
  }

  /** Whether a call on the way to an effect is of a function that the setting `surface` lists. */
  #isListed({ chain }: Site): boolean {
    const { project, models } = this.interpreter;
    return chain.some(({ at }) => {
      const around = functionAround(this.interpreter, at);
      const module = project.moduleOf(at.file);
      const fn = module?.functions.find((candidate) => candidate.at === around) ?? module?.main;
      const call = fn && instructionsOf([fn], 'call').find((code) => code.at === at);
      return call !== undefined && models.isSurfacing(call.path);
    });
  }

  /** Whether the failure leads to a call of a function that the setting `surface` lists. */
  isSurfaced(origin: ErrorOrigin): boolean {
    return this.#sitesAfter(origin).some((site) => this.#isListed(site));
  }

  /** Whether the failure leads to a call that recovers according to its name, or to the settings. */
  isDeclaredRecovery(origin: ErrorOrigin): boolean {
    const recoveries = this.#calls.get('recovery');
    return this.#sitesAfter(origin).some((site) => recoveries?.has(site)) || this.isSurfaced(origin);
  }

  /** Whether all that a failure leads to is a log, a metric, a response or an abort. */
  onlyLogsAndResponds(origin: ErrorOrigin): boolean {
    const unexplained = [...(this.#unexplained.get(origin.site) ?? [])];
    if (unexplained.some((site) => !this.#onSuccessPath.has(site))) return false;
    if (this.isDeclaredRecovery(origin)) return false;

    const effects = reactionsTo(this.interpreter, origin);
    const stores = effects.filter(({ kind }) => kind === 'store');
    return (stores.length === 0 || this.#areResponse(stores)) && !effects.some(passesErrorToParameter);
  }

  /**
   * Whether some writes only set an error status, as `ctx.status = 500` does. A middleware may recover after
   * `ctx.state.error = error`, after a flag, or after any write that some code tests.
   */
  #areResponse(stores: readonly Reaction[]): boolean {
    const constants = stores.map(({ value }) => (value?.kind === 'constant' ? value.value : undefined));
    return (
      stores.every(({ site }) => this.#requestWrites.has(site) && !isWriteTested(this.interpreter, site)) &&
      constants.some(isHttpErrorStatus) &&
      !constants.some((value) => String(value) === 'true' || String(value) === 'false')
    );
  }

  /** Whether the failure leads to a call of the caller's callback, or to a response. */
  answersCaller(origin: ErrorOrigin): boolean {
    return this.#sitesAfter(origin).some((site) => this.#isAnswer(site));
  }

  /** Whether that answer is the response to a request. */
  responds(origin: ErrorOrigin): boolean {
    return this.#sitesAfter(origin).some((site) => this.#calls.get('response')?.has(site));
  }

  /** The first effect of a failure that may lead to a recovery. */
  possibleRecoveryAfter(origin: ErrorOrigin): Site | undefined {
    return this.#sitesAfter(origin).find((site) => !this.#isAnswer(site));
  }
}

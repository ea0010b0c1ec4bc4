/*
 * Tells whether a program does anything about a failed abort, for swallowed-abort.ts. An alert is no
 * reaction, nor is a call that follows a successful abort too:
 *
 *   producer.abortTransaction((abortError) => { if (abortError) alertOps(abortError); done(error); });
 */
import { has, Status, STORED, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { Flag, hasFlag } from '../../domain/values.ts';
import { isSubset } from '../../domain/variants.ts';
import { errorsIn } from '../../engine/errors/error-flow.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import type { Observer } from '../../kafka/events.ts';
import { isGuarded } from '../queries/sole-error.ts';
import { onlyObserves } from '../records/effects.ts';
import { silenceReasonAt, type SilenceReason } from '../silence-reason.ts';
import type { Fates } from './fates/fates.ts';
import type { Refusal } from './fates/refused-aborts.ts';

const isOfAbort = ({ table }: ErrorRecord): boolean => table?.operation === 'abort';

/** Its answers are final once all entry points have run. */
export class AbortReactions {
  /** For each handler of an abort's error, its steps with the variants that take them. */
  readonly #steps = new Map<Site | undefined, Map<Site, bigint>>();
  /** The alerts, and the steps that follow a successful abort too. */
  readonly #harmless = new Set<Site>();
  readonly #alerts = new Set<Site>();
  /** For each abort, the unknown code that gets its error. */
  readonly #recipients = new Map<Site, Set<Site>>();

  private readonly interpreter: Interpreter;
  private readonly fates: Fates;

  constructor(interpreter: Interpreter, fates: Fates) {
    this.interpreter = interpreter;
    this.fates = fates;
  }

  readonly #noteStep = ({ errors }: State, site: Site): void => {
    const abortError = errors.find(isOfAbort);
    if (!abortError && errors.some(({ abort }) => abort)) this.#harmless.add(site);
    for (const { handler, mask } of abortError?.origins ?? []) {
      if (!handler || !isWithin(site, handler)) continue;
      const steps = this.#steps.getOrInsert(handler, new Map());
      steps.set(site, mask | (steps.get(site) ?? 0n));
    }
  };

  readonly observer = {
    calledUnknown: (callee, call) => {
      if (!call.state.errors.some(isOfAbort) || !onlyObserves(callee, call)) return;
      this.#alerts.add(call.site);
      this.#harmless.add(call.site);
    },
    replacing: this.#noteStep,
    // While the top level runs, its objects are not yet shared, so `health.isOk = false` is no step.
    retained: (state, value, _target, site) => {
      if (value.kind === 'constant' && !hasFlag(value, Flag.Counter)) this.#noteStep(state, site);
    },
    step: (state, taint, kind, site) => {
      this.#noteStep(state, site);
      const passed = state.errors.find(
        (error) => kind === 'passes-on' && isOfAbort(error) && error.bit & taint,
      );
      for (const origin of passed?.origins ?? []) {
        this.#recipients.getOrInsert(origin.site, new Set()).add(site);
      }
    },
    exit: ({ kind, state, site }) => {
      if (kind === 'exit') this.#noteStep(state, site);
    },
  } satisfies Observer;

  /** Whether other code gets the error that a handler has caught, as with `return { error: abortError }`. */
  #isPassedOn({ abortError, exit }: Refusal, origin: ErrorOrigin): boolean {
    const recipients = [...(this.#recipients.get(origin.site) ?? [])];
    const onlyAlerts = recipients.length > 0 && recipients.every((site) => this.#alerts.has(site));
    if (has(abortError, STORED) || (has(abortError, Status.Surfaced) && !onlyAlerts)) return true;
    // The error of a bare abort leaves the function, and that recovers nothing.
    if (!exit || !isGuarded(abortError)) return false;
    return (errorsIn(this.interpreter, exit.state, [exit.value], 'all') & abortError.bit) !== 0;
  }

  /** Whether the path of a failed abort passes its error on, or has an effect that may be a recovery. */
  mayRecoverAfter(refusal: Refusal, origin: ErrorOrigin): boolean {
    return this.#isPassedOn(refusal, origin) || this.fates.refusals.isAnswered(refusal, this.#harmless);
  }

  /** The path that skips a reaction is not a mistake: `if (isStopping) return; process.exit(1);` */
  otherPathOf({ handler, mask }: ErrorOrigin): SilenceReason | undefined {
    const heeded = [...(this.#steps.get(handler) ?? [])]
      .filter(([site]) => !this.#harmless.has(site))
      .reduce((all, [, variants]) => all | variants, 0n);
    return silenceReasonAt(isSubset(mask, heeded) && handler, 'other-path');
  }
}

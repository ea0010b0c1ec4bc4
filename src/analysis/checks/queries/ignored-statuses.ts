/*
 * Finds the handlers that return one status for all errors, where no code of the file acts on it:
 *
 *   catch (error) { console.error(error); return false; }
 *
 * A worker pool, a command table or a package's user may still call the function and recover, so this is at
 * most a warning. results/notes/kept-producers.ts asks the importers.
 */
import { addTo } from '../../../support/multimap.js';
import { has, Status, variantsOf, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.js';
import { overlap } from '../../domain/variants.js';
import type { Exit, Interpreter } from '../../engine/interpreter.js';
import { statusesOf } from '../../engine/reactions.js';
import type { Location } from '../../ir/instructions.js';
import { lastingVariants, unknownVariants } from '../../kafka/effects.js';
import type { Fates } from './fates/fates.js';

/** Its answers are final once all entry points have run. */
export class IgnoredStatuses {
  /** The handlers after which some path recovers, or returns to code that the analysis does not see. */
  readonly #heeded = new Set<Location | undefined>();
  /** For each handler, the errors with which some path leaves an entry point after it. */
  readonly #errors = new Map<Location | undefined, Set<ErrorRecord>>();

  constructor(
    private readonly interpreter: Interpreter,
    private readonly fates: Fates,
  ) {}

  #mayRecover(exit: Exit, error: ErrorRecord): boolean {
    const { kind, entry } = exit;
    const mayBeUnknown = !!error.table && overlap(variantsOf(error), unknownVariants(error.table));
    return (
      kind === 'exit' ||
      has(error, Status.ClosedOrReplaced) ||
      // The handler may rethrow an unknown error, or a caller throws because of the status.
      (kind === 'throw' && mayBeUnknown && (has(error, Status.Returned) || !has(error, Status.Caught))) ||
      entry.kind === 'callback' ||
      (entry.kind !== 'module' && this.fates.lifetimes.isLocal(exit, error.producer))
    );
  }

  noteExit(exit: Exit): void {
    for (const error of exit.state.errors) {
      for (const { handler } of error.origins) {
        if (this.#mayRecover(exit, error)) {
          this.#heeded.add(handler?.at);
        } else if (exit.kind === 'return') {
          addTo(this.#errors, handler?.at, error);
        }
      }
    }
  }

  /**
   * Whether the status of an error origin's handler cannot tell the categories apart, and nothing acts on it.
   */
  isIgnored({ call, handler }: ErrorOrigin): boolean {
    if (!call || !handler || lastingVariants(call.table) === 0n || this.#heeded.has(handler.at)) {
      return false;
    }
    /** For each entry point, what it returns after this handler. */
    const results = new Map<Location, Set<string>>();
    for (const error of this.#errors.get(handler.at) ?? []) {
      for (const origin of error.origins.filter((one) => one.handler?.at === handler.at)) {
        if (this.fates.failureSignalOf(origin, error, true)) {
          return false;
        }
        for (const { kind, site, key } of this.fates.effectsOf(origin)) {
          if (kind === 'result') {
            addTo(results, site.at, key);
          }
        }
      }
    }
    const statuses = [statusesOf(this.interpreter).get(handler.at) ?? new Set(), ...results.values()];
    return statuses.every(({ size }) => size < 2);
  }
}

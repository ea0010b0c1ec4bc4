/*
 * Finds the handlers that rethrow, close the producer or exit only for the fatal errors that they list:
 *
 *   catch (error) { if (error instanceof ProducerFencedException) throw error; return false; }
 *
 * swallowed.ts usually accepts a returned status, but not this `false`: the handler throws when its caller
 * must recover, so `false` means "carry on". results/notes/excused-reports.ts finds callers that recover
 * anyway.
 */
import { categoryDoc, categoryOf, isRowId, SKIPPED_RECOVERY } from '../../../taxonomy/index.ts';
import type { ErrorOrigin } from '../../domain/errors.ts';
import { errorNamedIn } from '../../domain/named-tests.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import type { Fact, State } from '../../domain/state.ts';
import { isSubset, overlap, without } from '../../domain/variants.ts';
import { shapelessVariants, unknownVariants, variantsOfMistake } from '../../kafka/errors/effects.ts';
import { soleError } from '../queries/sole-error.ts';

const [FATAL] = SKIPPED_RECOVERY.categories;

/** Whether a path has passed an unknown test whose name gives a fatal error, as `isFenced(error)` does. */
function namesFatalError({ term, holds }: Fact): boolean {
  const name = holds ? (errorNamedIn(term)?.exception ?? '') : '';
  return isRowId(name) ? categoryOf(name, 'commit') === FATAL : name === categoryDoc(FATAL).baseException;
}

const variantsOfAll = (origins: readonly ErrorOrigin[]): bigint =>
  origins.reduce((all, { mask }) => all | mask, 0n);

export class ListedFatalErrors {
  /** For each handler, the error origins for which it has thrown, closed or exited. */
  readonly #escalated = new Map<Site | undefined, ErrorOrigin[]>();

  /** Records a throw, a close or an exit. An undecided test before it must name a fatal error. */
  noteEscalation(state: State, site: Site): void {
    for (const origin of soleError(state)?.origins ?? []) {
      const { handler, doubt } = origin;
      if (handler && isWithin(site, handler) && (!doubt || state.facts.some(namesFatalError))) {
        this.#escalated.getOrInsert(handler, []).push(origin);
      }
    }
  }

  /** Whether a handler lets an unknown error pass, although it escalates some other fatal errors. */
  omits({ call, site, mask, handler }: ErrorOrigin): boolean {
    if (!call) return false;
    const unknown = mask & unknownVariants(call.table);
    // A shapeless error, such as a plain `Error`, looks like the application's own, so no list can name it.
    const fatal = without(variantsOfMistake(call.table, SKIPPED_RECOVERY), shapelessVariants(call.table));
    const escalations = this.#escalated.get(handler)?.filter((other) => other.site === site) ?? [];
    const escalated = variantsOfAll(escalations);
    // A handler that escalates every error of the client, as `if (error instanceof KafkaJSError) throw error`
    // does, omits none.
    const coversClient = isSubset(fatal, variantsOfAll(escalations.filter(({ doubt }) => !doubt)));
    const listsFatalError = overlap(escalated, fatal);
    const letsUnknownPass = !isSubset(unknown, escalated);
    return listsFatalError && letsUnknownPass && !coversClient;
  }
}

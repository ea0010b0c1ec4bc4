/*
 * Decides whether the error on a path is surfaced, that is, more than only logged. Each of these handlers
 * surfaces it:
 *
 *   catch (error) { throw error; }
 *   catch (error) { next(error); }
 *   catch { response.status(500).end(); }
 *   catch { return Response.json(body, { status: 503 }); }
 *   catch { process.exitCode = 1; }       // at the top level of a script
 *
 * So does a handler that rewinds its consumer, or that sends the same records in the next transaction.
 */
import type { CheckContext } from '../../checks/check.js';
import { surfacedAtExit } from '../../checks/queries/exits.js';
import { REWOUND } from '../../checks/offsets/rewinds.js';
import { isHttpErrorStatus } from '../../checks/recovery/fates/unseen-effects.js';
import {
  has,
  Status,
  STORED,
  type ErrorOrigin,
  type ErrorRecord,
  type Reaction,
} from '../../domain/errors.js';
import { isWithin, type Site } from '../../domain/sites.js';
import { libraryNameOf, ownersOf, type Value } from '../../domain/values.js';
import { isArgument } from '../../engine/entry-points/invoke.js';
import { isProcess } from '../../engine/errors/exit-code.js';
import type { Exit } from '../../engine/interpreter.js';
import type { OperationEvent } from '../../kafka/events.js';
import { looksLikeResponseClass } from '../../name-guesses/responses.js';
import { relationOf } from '../../kafka/errors/error-relations.js';

/** Whether a value that is stored in an object makes the process fail: `process.exitCode = 1`. */
export const setsExitCode = (target: Value, value: Value): boolean =>
  isProcess(target) && !(value.kind === 'constant' && !value.value);

/** Whether an error has been surfaced by the time that its path begins another transaction. */
export const isSurfacedAtBegin = (error: ErrorRecord): boolean =>
  has(error, Status.Surfaced | STORED | REWOUND);

function isAnswer({ kind, callee, value }: Reaction): boolean {
  // `ctx.status = 503`
  if (kind === 'store') return value?.kind === 'constant' && isHttpErrorStatus(value.value);
  return kind === 'result' || isArgument(callee);
}

/** Whether the handler of an error ends its entry point with a `Response`, or an object that says as much. */
function returnsAnswer({ value, state: { lastReturn } }: Exit, { handler }: ErrorOrigin): boolean {
  if (!lastReturn || !handler || !isWithin(lastReturn, handler)) return false;
  const result = value.kind === 'promise' ? value.value : value;
  return (
    result.kind === 'object' || ownersOf(result).some((owner) => looksLikeResponseClass(libraryNameOf(owner)))
  );
}

export class SurfacedErrors {
  /** The assignments of a failing exit code. */
  readonly #exitCodes = new Set<Site>();
  /** For each failed call, whether the next transaction always sends the same records. */
  readonly #isAlwaysSentAgain = new Map<Site, boolean>();

  constructor(private readonly context: CheckContext) {}

  noteStore(target: Value, value: Value, site: Site): void {
    if (setsExitCode(target, value)) this.#exitCodes.add(site);
  }

  noteSend(event: OperationEvent): void {
    for (const error of event.state.errors) {
      const relation = has(error, Status.Restarted) ? relationOf(error, event) : 'unrelated';
      if (relation === 'unrelated') continue;
      for (const { site } of error.origins) {
        const wasAlways = this.#isAlwaysSentAgain.get(site) ?? true;
        this.#isAlwaysSentAgain.set(site, wasAlways && relation === 'same-work');
      }
    }
  }

  /** Whether an error is surfaced when its path leaves the entry point. */
  isSurfacedAtExit(exit: Exit, error: ErrorRecord): boolean {
    const { origins } = error;
    const failsScript =
      exit.entry.kind === 'module' && origins.every((origin) => this.#leadsToExitCode(origin));
    return (
      exit.kind !== 'return' ||
      failsScript ||
      has(error, REWOUND) ||
      origins.every((origin) => this.#leadsToAnswer(origin) || returnsAnswer(exit, origin)) ||
      (surfacedAtExit(this.context.interpreter, exit) & error.bit) !== 0
    );
  }

  /** Whether the failed records are sent again. Ask this only after all paths have run. */
  isSentAgain(origins: readonly ErrorOrigin[]): boolean {
    return origins.every(({ site }) => this.#isAlwaysSentAgain.get(site));
  }

  #leadsToExitCode(origin: ErrorOrigin): boolean {
    return this.context.fates.effectsOf(origin).some(({ site }) => this.#exitCodes.has(site));
  }

  /** Whether the path returns a status, responds, or calls something that its caller has passed. */
  #leadsToAnswer(origin: ErrorOrigin): boolean {
    const { fates } = this.context;
    return fates.effectsOf(origin).some(isAnswer) || fates.unseenEffects.responds(origin);
  }
}

/*
 * Decides whether the caller of an entry point learns of a failure. It does from each of these handlers:
 *
 *   catch (error) { throw error; }
 *   catch (error) { next(error); }
 *   catch { response.status(500).end(); }
 *   catch { return Response.json(body, { status: 503 }); }
 *   catch { process.exitCode = 1; }       // at the top level of a script
 *
 * A consumer learns of it only from a throw.
 */
import type { ErrorOrigin, ErrorRecord, Reaction } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import { libraryNameOf, ownersOf, type Value } from '../../domain/values.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import { isProcess } from '../../engine/errors/exit-code.ts';
import type { Exit, Interpreter } from '../../engine/interpreter.ts';
import type { Observer } from '../../kafka/events.ts';
import { looksLikeResponseClass } from '../../name-guesses/responses.ts';
import { surfacedAtExit } from '../queries/exits.ts';
import type { Fates } from '../recovery/fates/fates.ts';
import { isHttpErrorStatus } from '../recovery/fates/unseen-effects.ts';

/** Whether a value that is stored in an object makes the process fail: `process.exitCode = 1`. */
export const setsExitCode = (target: Value, value: Value): boolean =>
  isProcess(target) && !(value.kind === 'constant' && !value.value);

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

/** Its answers are final once all entry points have run. */
export class PassedErrors {
  /** The assignments of a failing exit code. */
  readonly #exitCodes = new Set<Site>();

  private readonly interpreter: Interpreter;
  private readonly fates: Fates;

  constructor(interpreter: Interpreter, fates: Fates) {
    this.interpreter = interpreter;
    this.fates = fates;
  }

  readonly observer: Observer = {
    retained: (_state, value, target, site) => {
      if (setsExitCode(target, value)) this.#exitCodes.add(site);
    },
  };

  isPassedOn(exit: Exit, error: ErrorRecord, origin: ErrorOrigin): boolean {
    const { kind, entry } = exit;
    if (kind !== 'return') return true;
    if (behaviourOf(entry).consumes) return false;

    const effects = this.fates.effectsOf(origin);
    const failsScript = entry.kind === 'module' && effects.some(({ site }) => this.#exitCodes.has(site));
    const answers = effects.some(isAnswer) || this.fates.unseenEffects.responds(origin);
    // Code that gets the error may tell an unknown caller. A queue completes its job all the same.
    const mayTellCaller = !entry.isQueueJob && (surfacedAtExit(this.interpreter, exit) & error.bit) !== 0;
    return failsScript || answers || returnsAnswer(exit, origin) || mayTellCaller;
  }
}

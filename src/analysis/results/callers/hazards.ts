/*
 * Finds, without executing a caller, the calls with which it can break an obligation. A wrong answer would
 * hide a mistake, so any doubt counts as a hazard.
 */
import { NAMES_KAFKA_ERROR } from '../../name-guesses/errors.ts';
import { lazy } from '../../../support/memoize.ts';
import type { Decorator } from '../../ir/instructions.ts';
import { isReturnedAtOnce } from '../../ir/uses.ts';
import { isNonBlockingMiddleware } from '../../models/frameworks.ts';
import { readSource } from '../../project/file-system.ts';
import type { Concern } from '../../result.ts';
import { relevanceOf } from '../../selection/relevance.ts';
import { functionsTestingErrors } from './error-tests.ts';
import type { CallerLayer } from './layers.ts';
import { Obligation, OPEN_ENDED } from './obligations.ts';
import { mayConfirmAfterRethrow, mayPrecedeReceipt } from './receipt-calls.ts';
import { callsParameterOnce, mayBeRepeated, passesToUnknownCode } from './repeats.ts';
import {
  callsAfter,
  goesOnAfterError,
  isLocalCall,
  isLogging,
  maySwallowErrors,
  reactsToError,
  returnsValue,
  type CallUse,
} from './uses.ts';

export interface Hazard {
  readonly kind: Concern;
  readonly use: CallUse;
  readonly obligations: number;
}

/** Whether a call is of a wrapper in the project. Each function of that name must be seen not to retry. */
function isHarmlessWrapper({ call, name, runs }: CallUse, layer: CallerLayer): boolean {
  if (runs) return false; // the callee may run a transaction itself, so it is no mere wrapper
  const imported = layer.exportersOf(call.path[0]).flatMap((file) => layer.publishers.moduleOf(file) ?? []);
  const verdicts = [...imported, ...(isLocalCall(call) ? [layer.module] : [])].flatMap((module) =>
    module.functions.flatMap((fn) => (fn.name === name ? callsParameterOnce(fn, module) : [])),
  );
  return verdicts.length > 0 && !verdicts.includes(false);
}

/** Whether something can fail at or after a call, so that the code around it may retry. */
function mayFailAround(use: CallUse, obligations: number, layer: CallerLayer): boolean {
  if (obligations & Obligation.HandleErrors || use.passes) return true;
  // The file's own code may fail after the commit, and cause a retry too.
  if (layer.calleesOf(use).some((callee) => callee.module === layer.module)) return true;
  return callsAfter(use).some((later) => later.path.join() !== use.call.path.join() && !isLogging(later));
}

export function hazardsOf(layer: CallerLayer): Hazard[] {
  const { module, uses } = layer;
  const sourcesOf = (name: string | undefined): string[] =>
    layer.exportersOf(name).map((file) => readSource(file) ?? '');
  const mayClassify = (name: string): boolean => sourcesOf(name).some((text) => NAMES_KAFKA_ERROR.test(text));
  /** The functions that may test which error they have caught, and their callers. */
  const functionsThatTestErrors = lazy(
    () => relevanceOf(module, [], [...functionsTestingErrors(module, mayClassify)]).functions,
  );

  // A decorator of the project may wrap its method if its file uses `descriptor.value`, `apply` or `call`.
  // One from a package may, unless that package is known not to.
  const mayWrap = ({ specifier, name }: Decorator): boolean =>
    sourcesOf(name).length > 0
      ? sourcesOf(name).some((text) => /\.value\b|\.(?:apply|call)\(/.test(text))
      : !isNonBlockingMiddleware(`${specifier}:`);
  // A class decorator such as `@Controller()` may let a framework call the methods. `@Injectable()` does not.
  const hasRegisteredClass = module.functions.some(
    ({ kind, decorators }) => kind === 'constructor' && decorators.some(({ name }) => name !== 'Injectable'),
  );

  function mayBeRetried(use: CallUse): boolean {
    const mayRecordFailure = layer.calleesOf(use).some(({ fn }) => maySwallowErrors(fn));
    return mayBeRepeated(use, uses, mayRecordFailure);
  }

  /** Whether a call is waited for, in a function that no decorator may register with a framework. */
  function isSequential({ call, fn, passes }: CallUse): boolean {
    if (passes || fn.decorators.length > 0 || hasRegisteredClass) return false;
    return call.isAwaited || isReturnedAtOnce(call, fn);
  }

  /** Whether a call's error may be caught, by a `catch` or a callback, in a function that tests errors. */
  function mayTestError({ call, block, fn, runs }: CallUse): boolean {
    const mayCatch = block.handler !== undefined || (runs && !call.isAwaited);
    return mayCatch && functionsThatTestErrors().has(fn);
  }

  /** Whether nothing may wait for a call that can reject, or for a publisher that exits after a failure. */
  function mayDropFailure(use: CallUse, obligations: number): boolean {
    const { call, fn, name } = use;
    const runs = use.runs || (call.isDiscarded && (name === 'forEach' || name === 'map'));
    if (!runs || call.isAwaited || isReturnedAtOnce(call, fn) || goesOnAfterError(use)) return false;
    return (obligations & Obligation.HandleErrors) !== 0 || layer.publisherBehind(use) !== undefined;
  }

  /** Whether the caller may drop a failure, or give a receipt after one. */
  function mayBeTakenForCommit(use: CallUse, obligations: number): boolean {
    if (obligations & Obligation.HandleErrors && goesOnAfterError(use)) {
      // Most distant callers have a `catch`, and executing them all would double the work.
      return layer.isNearPublisher(use) || !reactsToError(use);
    }
    if (!use.passes && use.call.isDiscarded && !use.call.isAwaited) return false; // nothing waits for it
    if (!layer.isNearPublisher(use)) return false;
    if (obligations & Obligation.DoubtReturn) {
      // A callee that returns no status has the warning in its own file.
      const callees = layer.calleesOf(use);
      return callees.length === 0 || callees.some(({ fn }) => returnsValue(fn)) || mayPrecedeReceipt(use);
    }
    return mayConfirmAfterRethrow(use) && mayPrecedeReceipt(use);
  }

  function kindOf(use: CallUse, obligations: number): Concern | undefined {
    if (obligations & OPEN_ENDED) return 'recovery';

    const { fn, runs } = use;
    const mayFail = mayFailAround(use, obligations, layer);
    if (mayFail && mayBeRetried(use)) return 'repeat';
    if (passesToUnknownCode(use) && !isHarmlessWrapper(use, layer)) return 'wrapper';
    if (mayFail && fn.decorators.some(mayWrap)) return 'wrapper';
    if (obligations & Obligation.Serialise && !isSequential(use)) return 'overlap';
    if (obligations & Obligation.HandleErrors && mayTestError(use)) return 'error-test';
    if (mayDropFailure(use, obligations)) return 'await';
    const mayFollowFailure = obligations & (Obligation.HandleErrors | Obligation.DoubtReturn);
    if (mayFollowFailure && mayBeTakenForCommit(use, obligations)) return 'receipt';
    // A script may publish before it has connected.
    return runs && fn.depth === 0 && layer.importsPublisher ? 'start-up' : undefined;
  }

  return uses.flatMap((use) => {
    const obligations = layer.obligationsOf(use);
    const kind = kindOf(use, obligations);
    return kind ? { kind, use, obligations } : [];
  });
}

/** Whether a hazard that was not checked may lose or duplicate records. A dead test of the error does not. */
export const isWorthNoting = ({ kind, obligations }: Hazard): boolean =>
  kind === 'repeat' || kind === 'wrapper'
    ? (obligations & Obligation.HandleErrors) !== 0
    : kind === 'recovery' || kind === 'overlap';

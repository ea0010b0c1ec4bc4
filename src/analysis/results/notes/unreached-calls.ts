/*
 * Finds the calls that a limit of the selection may have hidden, for a note of `check`:
 *
 *   // bus.js
 *   export class Bus { announce(order) { return publish(order); } }
 *   // orders.js, which gets a `Bus` through four other files
 *   try { await bus.announce(order); } catch { await bus.announce(order); }
 *
 * Only the names connect the two files. So the function of the call's name must have been seen to lead
 * to a transaction. For a name such as `publish`, the receiver must fit too.
 */
import { lazy, onceByKey, oncePer } from '../../../support/memoize.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import type { Call, IrModule, Location } from '../../ir/instructions.ts';
import { calleeNameOf, instructionsOf } from '../../ir/uses.ts';
import { LIBRARY_METHODS } from '../../name-guesses/control-flow.ts';
import { looksLikeLogLevel } from '../../name-guesses/logging.ts';
import { readSource } from '../../project/file-system.ts';
import { loadModule } from '../../project/parse.ts';
import type { Begin, UnreachedCall } from '../../result.ts';
import { injectedNamesIn } from '../../selection/injection/injected-names.ts';
import { relatedFilesNear } from '../../selection/names/related-code.ts';
import { hasSpread, Spread } from '../../selection/names/spreading-names.ts';
import { reachOf } from '../../selection/reach.ts';
import type { ProjectScope } from '../../selection/scope.ts';
import { tracingLimitsOf, type TracingLimit } from '../../selection/tracing-limits.ts';
import { dependenciesOf, reachesTransactionFile } from '../../selection/transaction-files.ts';
import { locationKey } from '../line-key.ts';
import { isReceiverOf } from './receiver-names.ts';
import { isSingleWord } from './unfollowed-calls.ts';

const CALLED_NAME = /(?<![\w$])[\w$]+(?=[(<])/g;

/** The last name of a receiver, in the text before a method's name: `bus` in `this.bus?.` or `bus().`. */
const RECEIVER = /([\w$]+)(?:\([^()]*\))?[!?\s]*\.$/;
const RECEIVER_CHARACTERS = 120;

/** A call in the text of a file, which need not be parsed unless the call fits a publisher. */
interface SpelledCall {
  readonly name: string;
  readonly offset: number;
  readonly receiver: string | undefined;
}

/** The calls on the way to a begin, by the names of the functions that make them. */
const callsByCaller = oncePer((begins: readonly Begin[]) =>
  Map.groupBy(
    new Map(
      begins.flatMap(({ calls }) => calls.map((call) => [`${call.at.file} ${call.caller}`, call])),
    ).values(),
    ({ caller }) => caller,
  ),
);

/** Some files, and those of their imports that may lead to a transaction. */
const withImports = oncePer((files: readonly string[], root: string) =>
  reachableFrom(files, (file) =>
    dependenciesOf(file, root).filter((other) => reachesTransactionFile(other, root)),
  ),
);

/** `announceOrder` identifies a function on any receiver, but `redis.publish()` is no call of a `Bus`. */
function isIdentifiedByName(
  { name, receiver }: SpelledCall,
  publisher: string,
  scope: ProjectScope,
): boolean {
  const isOfOtherObject = receiver !== undefined && receiver !== 'this';
  if (LIBRARY_METHODS.test(name) || (isOfOtherObject && isSingleWord(name))) return false;
  return hasSpread(reachOf(publisher, scope).names, name, Spread.Distinctive);
}

/** The call at a place in the text, if the limit applies to it: one of a method, or of an injected value. */
function callAt({ name, offset }: SpelledCall, module: IrModule, limit: TracingLimit): Call | undefined {
  const call = instructionsOf(module.functions, 'call').find(
    (code) => calleeNameOf(code) === name && code.at.start <= offset && offset < code.at.end,
  );
  if (limit === 'import-distance' || limit === 'implementations') return call?.isMethod ? call : undefined;
  const isOfImport = module.imports.has(call?.path[0] ?? '');
  return !isOfImport && injectedNamesIn(module).called.has(name) ? call : undefined;
}

/** @param followed - The locations of the calls that the analysis has followed. */
export function unreachedCallsIn(
  file: string,
  begins: readonly Begin[],
  followed: ReadonlySet<string>,
  scope: ProjectScope,
): UnreachedCall[] {
  const related = withImports(relatedFilesNear(file, scope.root), scope.root);
  const text = related.size > 0 ? (readSource(file) ?? '') : '';
  const tracingLimitOf = tracingLimitsOf(file, scope);
  const limitOn = oncePer((target: Location, name: string) => tracingLimitOf(name, target.file));
  const load = lazy(() => loadModule(file, scope.parser));

  function unreachedCallOf(spelled: SpelledCall, target: Location): UnreachedCall | undefined {
    const { name, receiver } = spelled;
    const publisher =
      target.file !== file && related.has(target.file) && loadModule(target.file, scope.parser);
    if (!publisher) return undefined;
    const hasReceiver = receiver !== undefined && isReceiverOf(publisher, receiver, file, scope.root);
    if (!hasReceiver && !isIdentifiedByName(spelled, target.file, scope)) return undefined;
    const limit = limitOn(target, name);
    // All implementations of a type have the same methods, so there the name alone says nothing.
    if (limit === 'implementations' && !hasReceiver) return undefined;
    const module = limit && load();
    const at = module && callAt(spelled, module, limit)?.at;
    return at && !followed.has(locationKey(at)) ? { at, callee: { name, at: target }, limit } : undefined;
  }

  // `publish()` and `this.publish()` are the file's own function, unless it also gets a value of that name.
  const isValue = onceByKey((name: string) =>
    text
      .split(name)
      .slice(1)
      .some((after) => /^[^\w$(<]/.test(after)),
  );

  return [...text.matchAll(CALLED_NAME)].flatMap(({ 0: name, index: offset }) => {
    const callees = callsByCaller(begins).get(name);
    if (!callees || looksLikeLogLevel(name)) return [];
    const receiver = RECEIVER.exec(text.slice(Math.max(0, offset - RECEIVER_CHARACTERS), offset))?.[1];
    if ((receiver === 'this' || text[offset - 1] !== '.') && !isValue(name)) return [];
    const calls = callees.values().map(({ at }) => unreachedCallOf({ name, offset, receiver }, at));
    return calls.find((call) => call !== undefined) ?? [];
  });
}

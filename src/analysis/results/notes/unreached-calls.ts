/*
 * Finds the calls that a limit of the selection may have hidden, for a note of `check`:
 *
 *   // bus.js
 *   export class Bus { announce(order) { return publish(order); } }
 *   // orders.js, which gets a `Bus` through four other files
 *   try { await bus.announce(order); } catch { await bus.announce(order); }
 *
 * Only the names connect the two files. So the call must be able to do harm, and the function of its name
 * must be known to lead to a transaction. For a name such as `publish`, the receiver must fit too.
 */
import { lazy, onceByKey, oncePer } from '../../../support/memoize.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import type { Call, IrModule } from '../../ir/instructions.ts';
import { calleeNameOf, instructionsOf } from '../../ir/uses.ts';
import { LIBRARY_METHODS } from '../../name-guesses/control-flow.ts';
import { readSource } from '../../project/file-system.ts';
import type { UnreachedCall } from '../../result.ts';
import { injectedNamesIn } from '../../selection/injection/injected-names.ts';
import { relatedFilesNear } from '../../selection/names/related-code.ts';
import { hasSpread, Spread } from '../../selection/names/spreading-names.ts';
import { reachOf } from '../../selection/reach.ts';
import type { ProjectScope } from '../../selection/scope.ts';
import { tracingLimitsOf, type TracingLimit } from '../../selection/tracing-limits.ts';
import { hazardOfUntraced } from '../callers/demand.ts';
import { layersOf } from '../callers/layers.ts';
import type { PublisherCallee, Publishers } from '../callers/publishers.ts';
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

/** The functions of some files and their imports that may run a transaction, by their names. */
const functionsByName = oncePer((publishers: Publishers) =>
  oncePer((files: readonly string[]) => {
    const functions = [...reachableFrom(files, publishers.importsOf)].flatMap(publishers.functionsOf);
    return Map.groupBy(functions, ({ fn }) => fn.name);
  }),
);

const leadsToTransaction = oncePer(
  (callee: PublisherCallee, publishers: Publishers): boolean =>
    layersOf(publishers)(callee.module).publisherOf(callee) !== undefined,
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
  followed: ReadonlySet<string>,
  publishers: Publishers,
): UnreachedCall[] {
  const { scope } = publishers;
  const functions = functionsByName(publishers)(relatedFilesNear(file, scope.root));
  const text = functions.size > 0 ? (readSource(file) ?? '') : '';
  const tracingLimitOf = tracingLimitsOf(file, scope);
  const limitOn = oncePer((callee: PublisherCallee, name: string) =>
    leadsToTransaction(callee, publishers) ? tracingLimitOf(name, callee.module.file) : undefined,
  );
  const load = lazy(() => publishers.moduleOf(file));

  function unreachedCallOf(spelled: SpelledCall, callee: PublisherCallee): UnreachedCall | undefined {
    const { name, receiver } = spelled;
    const target = callee.module.file;
    if (target === file) return undefined;
    const hasReceiver = receiver !== undefined && isReceiverOf(callee.module, receiver, file, scope.root);
    if (!hasReceiver && !isIdentifiedByName(spelled, target, scope)) return undefined;
    const limit = limitOn(callee, name);
    // All implementations of a type have the same methods, so there the name alone says nothing.
    if (limit === 'implementations' && !hasReceiver) return undefined;
    const module = limit && load();
    const at = module && callAt(spelled, module, limit)?.at;
    if (!at || followed.has(locationKey(at))) return undefined;
    const hazard = hazardOfUntraced({ name, line: at.line, target }, file, publishers);
    return hazard && { at, concern: hazard.kind, callee: { name, at: callee.fn.at }, limit };
  }

  // `publish()` and `this.publish()` are the file's own function, unless it also gets a value of that name.
  const isValue = onceByKey((name: string) =>
    text
      .split(name)
      .slice(1)
      .some((after) => /^[^\w$(<]/.test(after)),
  );

  return [...text.matchAll(CALLED_NAME)].flatMap(({ 0: name, index: offset }) => {
    const callees = functions.get(name);
    if (!callees) return [];
    const receiver = RECEIVER.exec(text.slice(Math.max(0, offset - RECEIVER_CHARACTERS), offset))?.[1];
    if ((receiver === 'this' || text[offset - 1] !== '.') && !isValue(name)) return [];
    const calls = callees.values().map((callee) => unreachedCallOf({ name, offset, receiver }, callee));
    return calls.find((call) => call !== undefined) ?? [];
  });
}

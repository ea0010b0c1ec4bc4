/*
 * Finds a test that may prevent a duplicate, because it asks other code about the records first:
 *
 *   catch { if (!(await wasPublished(order.id))) await publish(order); }
 */
import { wasInvalidated, type ErrorRecord, type ErrorOrigin } from '../../../domain/errors.js';
import { looksLikeDeliveryTest } from '../../../domain/name-guesses.js';
import type { Site } from '../../../domain/sites.js';
import type { Fact } from '../../../domain/state.js';
import { nameIn, partsOf, rootsOf, type Value } from '../../../domain/values.js';
import type { Interpreter } from '../../../engine/interpreter.js';
import type { Observer, OperationEvent } from '../../../kafka/events.js';
import { sourcesOf } from './record-sources.js';
import { calleePathOf, isEncoded, operandsOf } from './unknown-results.js';

/**
 * What a test has asked about since an error: `id` in `await wasPublished(id)` and in `tried.has(id)`. A
 * `new Promise` that other code settles may be about any of the failed records.
 */
function subjectsOf(interpreter: Interpreter, test: Value, error: ErrorRecord): readonly Value[] {
  if (test.kind !== 'term') return [];
  if (['has', 'includes'].includes(nameIn(test, 'method') ?? '')) return test.args.slice(1);
  return test.roots
    .filter((root) => root.op === 'await' && wasInvalidated(error, root) && !isEncoded(interpreter, root))
    .flatMap((answer) =>
      interpreter.awaited.get(answer)?.kind === 'object'
        ? error.origins.flatMap(({ payloads }) => payloads)
        : operandsOf(interpreter, answer),
    );
}

interface Test {
  readonly subjects: readonly Value[];
  /** It is named like a search for the records. */
  readonly isEvident: boolean;
}

const isEvidentIn = (interpreter: Interpreter, test: Value): boolean =>
  rootsOf(test).some(
    (root) =>
      interpreter.awaited.get(root)?.kind === 'object' ||
      looksLikeDeliveryTest(calleePathOf(interpreter, root)),
  );

export class DuplicateTests {
  /** For each failed commit, the tests that follow it, with their subjects. */
  readonly #tests = new Map<Site, Map<Site, Test>>();
  /** For each repeated send, the conditions that hold on all paths to it. */
  readonly #conditions = new Map<Site, readonly Fact[]>();

  constructor(private readonly interpreter: Interpreter) {}

  readonly tookSide: NonNullable<Observer['tookSide']> = ({ errors, facts }, test, _side, _code, site) => {
    for (const error of errors.filter(({ table }) => table?.operation === 'commit')) {
      // The fact is the test without its negations.
      const subjects = subjectsOf(
        this.interpreter,
        facts.findLast((fact) => fact.site === site)?.term ?? test,
        error,
      );
      for (const origin of subjects.length > 0 ? error.origins : []) {
        const tests = this.#tests.get(origin.site) ?? new Map<Site, Test>();
        this.#tests.set(
          origin.site,
          tests.set(site, { subjects, isEvident: isEvidentIn(this.interpreter, test) }),
        );
      }
    }
  };

  /**
   * Records a path to a repeated send. The result gives the test before it, once all paths have run.
   *
   * @param hasSameRecords - The duplicate is certain, so a test that may only limit the retries is no excuse.
   */
  before(
    event: OperationEvent,
    origin: ErrorOrigin,
    hasSameRecords: boolean,
    isOnSuccessPath: (test: Site) => boolean,
  ): () => Site | undefined {
    const { interpreter, site, state, payload = interpreter.values.undefined } = event;
    const holdsHere = (known: Fact): boolean =>
      state.facts.some((fact) => fact.site === known.site && fact.holds === known.holds);
    this.#conditions.set(site, this.#conditions.get(site)?.filter(holdsHere) ?? state.facts);
    const sources = sourcesOf(event, payload);
    const isGuard = (test: Site): boolean =>
      !isOnSuccessPath(test) || this.#conditions.get(site)?.some((fact) => fact.site === test) === true;
    return () =>
      [...(this.#tests.get(origin.site) ?? [])].find(
        ([test, { subjects, isEvident }]) =>
          (isEvident || !hasSameRecords) &&
          isGuard(test) &&
          subjects.some((subject) => partsOf(subject).some((part) => sources.includes(part))),
      )?.[0];
  }
}

/*
 * Finds the guard of a send that repeats a failed commit's records: a condition that may prevent a duplicate,
 * because it asks other code about those records first.
 *
 *   try { await publish(order); }
 *   catch { if (!(await wasPublished(order.id))) await publish(order); }
 *
 * `wasPublished(order.id)` is a guard, because the second send is built from `order` too. `isOnline()` would
 * not be one. The conditions and the sends are recorded while the paths run, and matched afterwards.
 */
import { wasInvalidated, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.ts';
import { looksLikeDeliveryTest } from '../../name-guesses/records.ts';
import type { Site } from '../../domain/sites.ts';
import type { Fact } from '../../domain/state.ts';
import { nameIn, partsOf, freshTermsOf, type Term, type Value } from '../../domain/values.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import type { Observer, OperationEvent } from '../../kafka/events.ts';
import { sourcesOf } from './record-sources.ts';
import { calleePathOf, isEncoded, callInputsOf } from './unknown-results.ts';

/** Whether a result comes from an awaited `new Promise`, which unlike an unknown promise is a heap object. */
const awaitsNewPromise = (interpreter: Interpreter, result: Term): boolean =>
  interpreter.awaited.get(result)?.kind === 'object';

/**
 * The values that a condition has asked about since an error: `id` in `await wasPublished(id)` and in
 * `tried.has(id)`. A `new Promise` that other code settles may be about any of the failed records.
 */
function valuesAskedAbout(interpreter: Interpreter, test: Value, error: ErrorRecord): readonly Value[] {
  if (test.kind !== 'term') return [];
  // The first argument of a method's term is its receiver, such as `tried`.
  if (['has', 'includes'].includes(nameIn(test, 'method') ?? '')) return test.args.slice(1);
  // An answer is a result that was awaited after the error. An encoded record is not one.
  const isAnswer = (term: Term): boolean =>
    term.op === 'await' && wasInvalidated(error, term) && !isEncoded(interpreter, term);
  return test.freshTerms
    .filter(isAnswer)
    .flatMap((answer) =>
      awaitsNewPromise(interpreter, answer)
        ? error.origins.flatMap(({ payloads }) => payloads)
        : callInputsOf(interpreter, answer),
    );
}

/** Whether a condition calls something with a name like `wasPublished`, or awaits a `new Promise`. */
const looksLikeDeliveryQuery = (interpreter: Interpreter, test: Value): boolean =>
  freshTermsOf(test).some(
    (freshTerm) =>
      awaitsNewPromise(interpreter, freshTerm) || looksLikeDeliveryTest(calleePathOf(interpreter, freshTerm)),
  );

/** A condition that follows a failed commit, and asks other code about some values. */
interface Query {
  readonly askedAbout: readonly Value[];
  readonly isAboutDelivery: boolean;
}

/** A send, on one path, that may repeat the records of a commit. */
export interface RepeatedSend {
  readonly site: Site;
  readonly commit: Site;
  /** The values that its records are computed from. */
  readonly sources: readonly Value[];
  /** Its records are known to be the same as the commit's. */
  readonly hasSameRecords: boolean;
}

const asksAboutRecords = ({ askedAbout }: Query, { sources }: RepeatedSend): boolean =>
  askedAbout.some((value) => partsOf(value).some((part) => sources.includes(part)));

/** If the duplicate is certain, a query such as `await mayRetry(order)` is no excuse: it may be a limit. */
const mayPreventDuplicate = (query: Query, send: RepeatedSend): boolean =>
  (query.isAboutDelivery || !send.hasSameRecords) && asksAboutRecords(query, send);

export class DuplicateGuards {
  /** For each failed commit, the queries that follow it, by the sites of their conditions. */
  readonly #queriesAfter = new Map<Site, Map<Site, Query>>();
  /** For each repeated send, the conditions that hold on all paths to it. */
  readonly #factsAt = new Map<Site, readonly Fact[]>();

  private readonly interpreter: Interpreter;
  private readonly isOnSuccessPath: (condition: Site) => boolean;

  /** @param isOnSuccessPath - Whether a condition is also evaluated when nothing has failed. */
  constructor(interpreter: Interpreter, isOnSuccessPath: (condition: Site) => boolean) {
    this.interpreter = interpreter;
    this.isOnSuccessPath = isOnSuccessPath;
  }

  /** Records the queries that follow a failed commit. */
  readonly tookSide: NonNullable<Observer['tookSide']> = ({ errors, facts }, test, _side, _code, site) => {
    const { interpreter } = this;
    for (const error of errors.filter(({ table }) => table?.operation === 'commit')) {
      // The path's fact for this test has the condition without any `!` around it.
      const withoutNegations = facts.findLast((fact) => fact.site === site)?.term ?? test;
      const askedAbout = valuesAskedAbout(interpreter, withoutNegations, error);
      if (askedAbout.length === 0) continue;
      const query = { askedAbout, isAboutDelivery: looksLikeDeliveryQuery(interpreter, test) };
      for (const { site: commit } of error.origins) {
        this.#queriesAfter.getOrInsert(commit, new Map()).set(site, query);
      }
    }
  };

  /** Records one more path to a repeated send. */
  notePathTo({ site, state }: OperationEvent): void {
    const holdsHere = (known: Fact): boolean =>
      state.facts.some((fact) => fact.site === known.site && fact.holds === known.holds);
    this.#factsAt.set(site, this.#factsAt.get(site)?.filter(holdsHere) ?? state.facts);
  }

  /** The site of a send's guard, if it has one. Ask this only after all paths have run. */
  guardOf(send: RepeatedSend): Site | undefined {
    for (const [condition, query] of this.#queriesAfter.get(send.commit) ?? []) {
      if (this.#mayControl(condition, send) && mayPreventDuplicate(query, send)) return condition;
    }
    return undefined;
  }

  /**
   * Whether a condition may decide if the send happens. One that only follows failures is assumed to. Any
   * other must have the same result on all paths to the send.
   */
  #mayControl(condition: Site, { site }: RepeatedSend): boolean {
    return (
      !this.isOnSuccessPath(condition) ||
      this.#factsAt.get(site)?.some((fact) => fact.site === condition) === true
    );
  }
}

/** Call this while the send's event is being handled, because the path changes its state afterwards. */
export function repeatedSendOf(
  event: OperationEvent,
  origin: ErrorOrigin,
  hasSameRecords: boolean,
): RepeatedSend {
  const { interpreter, site, payload = interpreter.values.undefined } = event;
  return { site, commit: origin.site, sources: sourcesOf(event, payload), hasSameRecords };
}

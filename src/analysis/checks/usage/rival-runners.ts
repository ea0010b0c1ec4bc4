/*
 * Rule: no-concurrent-transactions
 *
 * Two runners exist together, and their producers have the same constant transactional id on the same
 * brokers, so each fences the other. Silent if the first is closed before the second runs, or if one
 * expression makes both for different entry points.
 *
 * Reported, with the runner:
 *   const orders = runnerWithId('shop-0');
 *   const payments = runnerWithId('shop-0');
 * Accepted:
 *   const orders = runnerWithId('orders-0');
 *   const payments = runnerWithId('payments-0');
 */
import { contentsOf } from '../../domain/heap.ts';
import { structuralValueOf } from '../../domain/reachability.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { fieldNameOf, constantTextOf, type Shape, type Term, type Value } from '../../domain/values.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { clusterOf, idsOf } from '../../kafka/creations.ts';
import type { Creation } from '../../kafka/events.ts';
import { about, setIfUnanimous, type Check } from '../check.ts';

type Runner = Term & { readonly site: Site; readonly shape: Extract<Shape, { is: 'runner' }> };

const isRunner = (value: Value | undefined): value is Runner =>
  value?.kind === 'term' &&
  value.op === 'resource' &&
  value.shape?.is === 'runner' &&
  value.site !== undefined;

/**
 * A key made of the cluster and the transactional id, equal for producers that fence each other; undefined if
 * either is unknown.
 */
function identityOf(interpreter: Interpreter, creation: Creation): string | undefined {
  const id = constantTextOf(
    idsOf(interpreter, creation).find((setting) => typeof setting === 'object')?.value,
  );
  const { state, settings, clientSettings = settings[0] } = creation;
  const cluster =
    clusterOf(interpreter, creation) ??
    (clientSettings && structuralValueOf(interpreter.values, state, clientSettings));
  return id === undefined || !cluster ? undefined : `${cluster.id} ${id}`;
}

/**
 * Where to report: the outermost call that creates this runner but not its rival. One factory function may
 * create both.
 */
const reportedSiteOf = ({ site }: Runner, rival: Runner): Site =>
  site.chain.find(({ at }, index) => at !== rival.site.chain[index]?.at) ?? site;

export const rivalRunners: Check = ({ interpreter, report }) => {
  /**
   * The results of `identityOf`, keyed by producer, by runner, and by factory function if that was run as an
   * entry point.
   */
  const identities = new Map<Value | undefined, string | undefined>();
  /**
   * The runner of each producer. Each call of `run` has its own abstract producer; the entry is undefined if
   * different runners reach that call.
   */
  const runnerOf = new Map<Value, Runner | undefined>();
  /**
   * Each call of `run` that follows a run of another runner on the same path, with the producer of that
   * earlier run.
   */
  const sequences: { readonly earlier: Value; readonly runner: Runner }[] = [];
  const firstRuns = new Map<Runner, Site>();
  /** The entry points that close each runner. */
  const closers = new Map<Value, Site[]>();
  /** Each runner that has a rival, with that rival. */
  const rivals = new Map<Runner, Runner>();

  /** If no `run()` of a runner was seen, its identity is that of its first argument, the producer factory. */
  const identityOfRunner = (runner: Runner): string | undefined =>
    identities.get(identities.has(runner) ? runner : runner.args[0]);
  const isClosedByEntryOf = (runner: Runner, site: Site): boolean =>
    closers.get(runner)?.includes(entrySiteOf(site)) ?? false;
  const isTopLevel = ({ site }: Runner): boolean =>
    interpreter.project.moduleOf(entrySiteOf(site).at.file)?.main.at === entrySiteOf(site).at;
  /** False if one expression creates both runners for different entry points, of which only one may run. */
  const canCoexist = (a: Runner, b: Runner): boolean =>
    a.site.at !== b.site.at ||
    entrySiteOf(a.site) === entrySiteOf(b.site) ||
    (isTopLevel(a) && isTopLevel(b));
  const isOfLintedFile = ({ site }: Runner): boolean =>
    entrySiteOf(site).at.file === interpreter.project.linted.file;

  function noteIfRivals(a: Runner, b: Runner): void {
    const identity = identityOfRunner(a);
    if (a === b || identity === undefined || identity !== identityOfRunner(b)) return;
    // Two runners of one imported file are reported there.
    if (!isOfLintedFile(a) && entrySiteOf(a.site).at.file === entrySiteOf(b.site).at.file) return;

    // Report the runner of the linted file, or else the one whose site was reached later.
    const reportsB = isOfLintedFile(a) === isOfLintedFile(b) ? a.site.id < b.site.id : isOfLintedFile(b);
    if (reportsB) rivals.set(b, a);
    else rivals.set(a, b);
  }

  return {
    created(creation) {
      const identity = identityOf(interpreter, creation);
      setIfUnanimous(identities, creation.created, identity);
      const factory = interpreter.entry?.callee;
      if (factory?.kind === 'closure') setIfUnanimous(identities, factory, identity);
    },
    calledUnknown(callee, { site }) {
      const [runner] = callee.kind === 'term' && fieldNameOf(callee) === 'close' ? callee.args : [];
      if (isRunner(runner)) closers.getOrInsert(runner, []).push(entrySiteOf(site));
    },
    operation({ operation, runner, producer, site, state }) {
      if (operation !== 'begin' || !isRunner(runner)) return;
      setIfUnanimous(identities, runner, identities.get(producer));
      setIfUnanimous(runnerOf, producer, runner);
      if (!firstRuns.has(runner)) firstRuns.set(runner, site);
      for (const { producer: earlier } of state.sessions) {
        const other = runnerOf.get(earlier);
        if (other && other !== runner && !isClosedByEntryOf(other, site)) sequences.push({ earlier, runner });
      }
    },
    finish() {
      if (identities.size === 0) return;
      for (const { earlier, runner } of sequences) {
        const other = runnerOf.get(earlier);
        if (other) noteIfRivals(other, runner);
      }

      // Runners that stay in shared state exist together, even if no path runs both.
      const kept = [...new Set([...interpreter.shared.values()].flatMap(contentsOf).filter(isRunner))].filter(
        (runner) => !isClosedByEntryOf(runner, runner.site),
      );
      for (const a of kept) for (const b of kept) if (canCoexist(a, b)) noteIfRivals(a, b);

      for (const [runner, rival] of rivals) {
        const site = isOfLintedFile(runner) ? reportedSiteOf(runner, rival) : firstRuns.get(runner);
        const call = about({ client: runner.shape.client, operation: 'begin', site: rival.site });
        if (site) report({ ...call, kind: 'concurrent', detail: 'two-runners', site });
      }
    },
  };
};

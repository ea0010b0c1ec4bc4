/*
 * A transaction begins on a producer that overlapping invocations share: requests, ticks, partitions consumed in parallel, or calls whose promises
 * are not awaited in turn. Silent if the path has passed anything that may serialise them.
 */
import { isWithin, rootOf, type Site } from '../domain/sites.js';
import type { Value } from '../domain/values.js';
import { traitsOf } from '../engine/entry-kinds.js';
import { isLibraryModel } from '../models/index.js';
import type { Check, Report } from './check.js';
import { GUARDED, Guards } from './guards.js';

/** Whether a producer is made by, or chosen for, the invocation that starts at `root`. */
function isPerInvocation(value: Value, root: Site): boolean {
  if (value.kind !== 'term') return value.kind === 'object' && rootOf(value.site) === root;
  return (
    value.op === 'entry' ||
    value.op === 'index' ||
    (value.site !== undefined && rootOf(value.site) === root) ||
    value.args.some((arg) => isPerInvocation(arg, root))
  );
}

export const concurrent: Check = ({ m, report }) => {
  const found = new Map<Site, Report>();
  const guarded = new Set<Site>();
  const producers = new Map<Site, Value>();
  /** Whether a producer is one of several that invocations choose from. */
  const isPooled = (producer: Value, site: Site): boolean =>
    (producers.get(site) ?? producer) !== producer ||
    [...m.shared.values()].some(
      ({ kind, items, fields }) =>
        (kind === 'list' || kind === 'map') && [...items, ...fields.values()].includes(producer),
    );
  const guards = new Guards();
  return {
    ...guards.observer,
    operation({ operation, state, site, producer, client }) {
      if (operation !== 'begin' || state.errors.length > 0) return;
      if (state.marks & GUARDED || site.chain.some(({ at }) => isLibraryModel(at))) guarded.add(site);
      const isOwn =
        producer.kind === 'term' &&
        (producer.roots.length > 0 ||
          (producer.site &&
            state.pending.some((other) => producer.site && isWithin(producer.site, other.site))));
      const isUnderWay =
        !isOwn &&
        state.pending.some(
          ({ call, site: caller, promise }) =>
            promise.kind === 'promise' &&
            call.producer === producer &&
            call.begin &&
            caller !== call.site &&
            isWithin(call.begin, caller),
        );
      const { overlap } = traitsOf(m.entry);
      const isParallel = overlap !== undefined && !isPerInvocation(producer, rootOf(site));
      if (!isUnderWay && !isParallel) return;
      if (isPooled(producer, site)) guarded.add(site);
      producers.set(site, producer);
      found.set(site, {
        kind: 'concurrent',
        detail: isUnderWay || !overlap ? 'calls' : overlap,
        site,
        client,
        operation,
        call: site,
      });
    },
    finish() {
      for (const [site, one] of found) if (!guarded.has(site) && !guards.hasLock(rootOf(site))) report(one);
    },
  };
};

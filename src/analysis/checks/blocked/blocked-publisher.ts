/*
 * Rule: no-blocked-publisher
 *
 * Reports a flag or a promise because of which no call begins a transaction after one has failed. The second
 * call, or a loop's next iteration, shows that: each of its paths ends without a begin. A failure that asks
 * for this is not reported, such as one that sets a flag of its own, emits an event or calls unknown code.
 *
 * Reported, in a route with a queue:
 *   tail = tail.then(() => transact(record));
 *   await tail;
 * Accepted:
 *   const result = tail.then(() => transact(record));
 *   tail = result.catch(() => {});
 *   await result;
 */
import { has, Status, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import type { Exit, Interpreter } from '../../engine/interpreter.ts';
import { isRedelivering } from '../../kafka/consumers/consumers.ts';
import type { ClientCall } from '../../kafka/events.ts';
import { certainOrigins, reportError, type Check } from '../check.ts';
import { soleError, soleErrorOfAnyKind } from '../queries/sole-error.ts';
import { BlockingWrites } from './blocking-writes.ts';

/** What follows a failure: another call or iteration, or whatever the importers or unknown callers do. */
type Sequel = 'call' | 'iteration' | 'importers' | 'unknown';

function sequelOf({ project }: Interpreter, { entry, kind }: Exit, error: ErrorRecord): Sequel | undefined {
  if (kind !== 'return' && kind !== 'throw') return undefined;
  if (entry.kind === 'exported' && project.hasImporters()) return 'importers';
  if (behaviourOf(entry).hasUnknownCallers) return 'unknown';

  const { repeats } = behaviourOf(entry);
  // If nothing has caught the error of a call that returns, that is an unhandled rejection.
  if (kind === 'return') return repeats && has(error, Status.Caught) ? 'call' : undefined;
  // A consumer whose handler keeps throwing crashes, and a listener may then exit.
  const mayExitOnCrash = isRedelivering(entry) && project.linted.main.names.has('CRASH');
  return repeats === 'always' && !mayExitOnCrash ? 'call' : undefined;
}

export const blockedPublisher: Check = (context) => {
  const { interpreter, fates } = context;
  const writes = new BlockingWrites(interpreter);
  const sequels = new Map<ErrorRecord, Sequel | undefined>();
  /** The failed calls after which some path begins another transaction, before its entry point ends. */
  const followedByBegin = new Set<Site>();
  /**
   * The `connect()` that each place awaits. With most clients it is no operation, and has no table of errors.
   */
  const connects = new Map<Site, ClientCall>();
  /** The entry points that replace their producer after some failure, and so expect another call. */
  const replacingEntries = new Set<Site>();
  let lastConnect: ClientCall | undefined;

  function isBlocked(sequel: Sequel, error: ErrorRecord, origin: ErrorOrigin): boolean {
    if (sequel === 'iteration') return !followedByBegin.has(origin.site);
    if (sequel === 'unknown' && !replacingEntries.has(entrySiteOf(origin.site))) return false;
    // results/notes/excused-reports.ts withdraws the report, unless an importer's second call confirms it.
    return fates.isNextCallBlocked(error, origin) ?? sequel === 'importers';
  }

  return {
    storedShared(state, value, site, target) {
      if (target) writes.note(state, value, site, target);
    },
    called(call) {
      if (call.name === 'connect') lastConnect = call;
    },
    awaited({ unfinished }, _value, { site }) {
      if (unfinished?.step === 'connect' && lastConnect) connects.set(site, lastConnect);
    },
    operation({ operation, state }) {
      if (operation !== 'begin') return;
      for (const { site } of state.errors.flatMap(({ origins }) => origins)) followedByBegin.add(site);
    },
    repeated(state, loop) {
      const error = soleError(state);
      // A whole iteration has passed since the failure.
      const goesOn = error?.loop === loop && has(error, Status.Caught) && !fates.isStopping(state);
      if (goesOn) sequels.set(error, 'iteration');
    },
    exit(exit) {
      const error = soleError(exit.state) ?? soleErrorOfAnyKind(exit.state);
      if (!error || error.table?.operation === 'abort' || fates.isStopping(exit.state)) return;
      if (has(error, Status.Replaced)) replacingEntries.add(entrySiteOf(exit.site));
      sequels.set(error, sequels.get(error) ?? sequelOf(interpreter, exit, error));
    },
    finish() {
      for (const [error, sequel] of sequels) {
        for (const origin of certainOrigins(error)) {
          const write = sequel && writes.after(origin, sequel === 'iteration' ? error.loop : undefined);
          if (!write || !isBlocked(sequel, error, origin)) continue;
          const parts = {
            kind: 'blocked',
            detail: write.detail,
            site: write.site,
            quoted: { name: write.name },
            needsImporter: sequel === 'importers',
            unless: () => fates.deliberateStopAfter(error, origin),
          } as const;
          const connect = origin.call ? undefined : connects.get(origin.site);
          if (connect) {
            const { client, invocation } = connect;
            context.report({ ...parts, client, operation: 'init', call: invocation.site });
          } else {
            reportError(context, origin, parts);
          }
        }
      }
    },
  };
};

/* Records the operations that a run reaches, and the entry points from which it reaches them. */
import type { Operation } from '../../../taxonomy/index.ts';
import { isOfTransaction, type OperationCall } from '../../domain/errors.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import { packageHolding } from '../../engine/packages/package-calls.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { isConsuming } from '../../kafka/consumers/consumers.ts';
import type { Observer, OperationEvent } from '../../kafka/events.ts';

export interface OperationRecords {
  readonly operations: Map<Site, OperationCall>;
  /** The operations that follow each begin. */
  readonly continued: Map<Site, Set<Operation>>;
  /** The begins that a path reaches before it has awaited an earlier transaction. */
  readonly parallelBegins: Set<Site>;
  /** For each begin, the installed package that holds its producer, if one does. */
  readonly producerOwners: Map<Site, string | undefined>;
  /** The entry points that get the records of a consumer, by their sites. */
  readonly consumers: Map<Site, IrFunction>;
  /** The entry points whose errors nobody catches, such as the callbacks of timers. */
  readonly fireAndForget: Set<Site>;
  /** The routes and message callbacks whose rejection would end the process. */
  readonly unguardedEntries: Map<Site, 'server' | 'worker'>;
  /** The entry points with an operation that a timer or a scheduler calls. */
  readonly timers: Set<Site>;
  /** The same, together with the others that are known to be called again, such as routes. */
  readonly repeated: Set<Site>;
  /** The top levels of modules, the actions of command lines, and the handlers of job queues. */
  readonly jobs: Set<Site>;
}

export const newOperationRecords = (): OperationRecords => ({
  operations: new Map(),
  continued: new Map(),
  parallelBegins: new Set(),
  producerOwners: new Map(),
  consumers: new Map(),
  fireAndForget: new Set(),
  unguardedEntries: new Map(),
  timers: new Set(),
  repeated: new Set(),
  jobs: new Set(),
});

/** The sites of the operations that belong to a transaction. */
export const transactionSitesOf = ({ operations }: OperationRecords): Site[] =>
  [...operations.values()].filter(isOfTransaction).map(({ site }) => site);

function noteEntryPoint(
  { consumers, fireAndForget, unguardedEntries, timers, repeated, jobs }: OperationRecords,
  event: OperationEvent,
): void {
  const { entry, coverage } = event.interpreter;
  const entrySite = entrySiteOf(event.site);
  if (behaviourOf(entry).isResultDiscarded) fireAndForget.add(entrySite);
  if (entry?.kind === 'bare-request') unguardedEntries.set(entrySite, 'server');
  if (entry?.kind === 'delivery') unguardedEntries.set(entrySite, 'worker');
  if (coverage.scheduled.has(coverage.current)) timers.add(entrySite);
  if (timers.has(entrySite) || behaviourOf(entry).repeats) repeated.add(entrySite);
  if (behaviourOf(entry).runsOnce || entry?.kind === 'job') jobs.add(entrySite);
  if (isConsuming(event)) consumers.set(entrySite, coverage.current);
}

export const recordOperations = (records: OperationRecords): Observer => ({
  operation(event) {
    const { interpreter, state, site, call, operation, invocation } = event;
    records.operations.set(site, call);
    noteEntryPoint(records, event);
    if (operation === 'begin') {
      records.producerOwners.set(site, packageHolding(interpreter, call.producer, invocation));
      if (state.pending.some((other) => other.call.begin)) records.parallelBegins.add(site);
    } else if (call.begin) {
      records.continued.getOrInsert(call.begin, new Set()).add(operation);
    }
  },
  // Platformatic's `cancel()` is no operation, but it ends a transaction as an abort does.
  called({ method, producer, invocation }) {
    const begin = method.role === 'local-end' ? invocation.state.sessionOf(producer)?.begin : undefined;
    if (begin) records.continued.getOrInsert(begin, new Set()).add('abort');
  },
});

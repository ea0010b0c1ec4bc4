/*
 * Records what happens to a failed producer next on each path: in its handler, in the next iteration or in
 * the next call. One path that reuses the producer proves nothing if it has passed a test of what the failure
 * wrote, and the other side of that test recovers:
 *
 *   if (built !== wanted) await renew();
 *   try { await transact(record); } catch { wanted++; }
 *
 * A recovery behind a limit, as in `if (failures >= 5)`, is no excuse, because the calls before that limit
 * get the broken producer.
 */
import { appendTo } from '../../../support/multimap.js';
import { has, Status, type ErrorRecord, type Fault } from '../../domain/errors.js';
import { includesBranch, withBranch, type RecoveryBranch } from '../../domain/recovery-branches.js';
import { reachable } from '../../domain/reachability.js';
import type { Site } from '../../domain/sites.js';
import { newMark, type State } from '../../domain/state.js';
import { Flag, hasFlag, type Value } from '../../domain/values.js';
import { isOnRequest } from '../../engine/invoke.js';
import type { Machine } from '../../engine/machine.js';
import { reactionsTo } from '../../engine/reactions.js';
import { LEFT_RECORD, STOPPED, STOPPED_BY_FAILURE } from '../../engine/second-call.js';
import { mayReact } from '../../engine/unknown-calls.js';
import type { Observer, OperationEvent } from '../../kafka/events.js';
import { isRenewal } from '../../kafka/transitions.js';
import { isModelCode } from '../../project/project.js';
import { FailureRecords } from './failure-records.js';

/**
 * A record of the failure has decided a test on this path, as `failures > 0` is decided after `failures++`.
 */
const HAS_READ_RECORD = newMark();

/**
 * The second call has created the failed producer again, or has reconnected it with a client for which that
 * is as good.
 */
const IS_RENEWED = newMark();

interface Use {
  /**
   * `recovers` includes an exit. `ends` is the end of a loop or of a second call, without another
   * transaction.
   */
  readonly kind: 'reuses' | 'recovers' | 'stops' | 'ends';
  readonly error: ErrorRecord;
  readonly fault: Fault;
  readonly branches: readonly RecoveryBranch[];
  /** Where it happens: before the failed call or iteration is over, or in the next one. */
  readonly time: 'at-once' | 'next-iteration' | 'next-call';
  readonly hasReadRecord: boolean;
}

/** The variants of the uses that pass a test. */
const variantsWhere = (uses: readonly Use[], test: (use: Use) => boolean): bigint =>
  uses.reduce((mask, use) => (test(use) ? mask | use.fault.mask : mask), 0n);

const isRecoveryInTime = ({ kind, branches }: Use): boolean =>
  (kind === 'recovers' || kind === 'stops') && !branches.some((branch) => branch.kind === 'limit');

/** The variants that are recovered from on the other paths through a branch. */
function recoveredBeside(branch: RecoveryBranch, uses: readonly Use[]): bigint {
  if (branch.kind === 'limit') {
    return 0n;
  }
  const other = branch.kind === 'test' ? { ...branch, side: !branch.side } : branch;
  const beside = uses.filter(({ branches }) => includesBranch(branches, other));
  // A side that leaves the loop, as `if (failed.size > 0) break` does, needs no recovery.
  return variantsWhere(
    beside,
    (use) => isRecoveryInTime(use) || (use.kind === 'ends' && use.time === 'next-iteration'),
  );
}

/** Its answers are final once all entry points have run. */
export class NextUses {
  readonly #records: FailureRecords;
  readonly #byOperation = new Map<Site, Use[]>();
  readonly #hasStopped = new Map<ErrorRecord, boolean>();
  readonly #reconnected = new Set<ErrorRecord>();
  /** The errors that the running second call follows. */
  #previous: readonly ErrorRecord[] = [];

  constructor(private readonly m: Machine) {
    this.#records = new FailureRecords(m);
  }

  /** The errors of operations that a path follows, until another transaction begins. */
  #errorsOf({ errors }: State): readonly ErrorRecord[] {
    return this.m.previous
      ? this.#previous
      : errors.filter((error) => error.table && !has(error, Status.Restarted));
  }

  #add(state: State, error: ErrorRecord, kind: Use['kind']): void {
    const time = this.m.previous ? 'next-call' : error.loop ? 'next-iteration' : 'at-once';
    const hasReadRecord = (state.marks & HAS_READ_RECORD) !== 0;
    for (const fault of error.faults) {
      const use = { kind, error, fault, branches: state.recoveryBranches, time, hasReadRecord } as const;
      appendTo(this.#byOperation, fault.site, use);
    }
  }

  #record(state: State, value: Value): void {
    const errors = this.m.previous ? [] : this.#errorsOf(state);
    for (const part of errors.length > 0 ? reachable(this.m.values, state, [value], 'local') : []) {
      this.#records.add(errors, part);
    }
  }

  #recordShared(state: State, value: Value): void {
    if (state.errors.length > 0) {
      state.marks |= LEFT_RECORD;
      this.#record(state, value);
    }
  }

  #useBy(event: OperationEvent, error: ErrorRecord): Use['kind'] | undefined {
    const { operation, producer, state } = event;
    if (producer !== error.producer) {
      return operation === 'begin' && this.m.previous ? 'recovers' : undefined;
    }
    if (operation === 'close' || isRenewal(event)) {
      // A close after a loop is the shutdown, which follows the reuse.
      return operation === 'close' && error.loop && !this.m.previous ? undefined : 'recovers';
    }
    const isConnect = operation === 'init' && error.table?.operation !== 'init';
    // A new producer is the same value as the old one if the same line has created both.
    const isNew = this.m.previous ? (state.marks & IS_RENEWED) !== 0 : has(error, Status.Replaced);
    if (operation === 'abort' || isConnect) {
      return undefined;
    }
    if (isNew) {
      return 'recovers';
    }
    return error.loop && state.marks & STOPPED_BY_FAILURE ? 'stops' : 'reuses';
  }

  readonly #noteOperation = (event: OperationEvent): void => {
    const { state, operation, producer } = event;
    for (const error of this.#errorsOf(state)) {
      const kind = this.#useBy(event, error);
      if (kind) {
        this.#add(state, error, kind);
      }
    }
    // A close changes what `producer.closed` or `producer.isConnected()` gives.
    if (operation === 'close') {
      this.#record(state, producer);
    }
    if (this.m.previous && isRenewal(event)) {
      state.marks |= IS_RENEWED;
    }
  };

  readonly observer = {
    wrote: (state, value) => {
      this.#record(state, value);
    },
    storedShared: (state, value) => {
      this.#recordShared(state, value);
    },
    retained: (state, value, target, { at }) => {
      if (state.errors.length > 0 && !isModelCode(at)) {
        const kind = state.get(target)?.kind;
        this.#record(state, kind === 'list' || kind === 'map' ? target : value);
      }
    },
    // A method such as `controller.abort()` or `breaker.open()` may change its object.
    calledUnknown: (callee, call) => {
      if (mayReact(this.m, call) && !isOnRequest(callee)) {
        this.#recordShared(call.state, call.receiver.kind === 'constant' ? callee : call.receiver);
      }
    },
    decided: (state, operands) => {
      if (this.#records.areRead(this.#errorsOf(state), operands)) {
        state.marks |= HAS_READ_RECORD;
      }
    },
    tookSide: (state, test, side, { loopExit }, site) => {
      // The counter of a loop is increased after a failure too, but it does not record the failure.
      if (loopExit && hasFlag(test, Flag.Counter)) {
        return;
      }
      const reading = this.#records.readingOf(this.#errorsOf(state), test, side);
      if (reading === 'reads' || reading === 'limit-reached') {
        const kind = reading === 'reads' ? 'test' : 'limit';
        state.recoveryBranches = withBranch(state.recoveryBranches, { kind, site, side });
      }
    },
    replacing: (state) => {
      for (const error of this.#errorsOf(state)) {
        this.#add(state, error, 'recovers');
      }
    },
    created: ({ state, created }) => {
      if (this.m.previous && this.#previous.some(({ producer }) => producer === created)) {
        state.marks |= IS_RENEWED;
      }
    },
    called: ({ name, producer }) => {
      for (const error of this.m.previous && name === 'connect' ? this.#previous : []) {
        if (error.producer === producer) this.#reconnected.add(error);
      }
    },
    operation: this.#noteOperation,
    nextCall: this.#noteOperation,
    callingAgain: (errors) => {
      this.#previous = errors;
    },
    exit: ({ state, kind }) => {
      const isStopped = kind === 'exit' || (state.marks & STOPPED) !== 0;
      for (const error of this.#errorsOf(state)) {
        if (!this.m.previous) {
          const isDueToFailure = (state.marks & STOPPED_BY_FAILURE) !== 0;
          this.#hasStopped.set(error, isDueToFailure && this.#hasStopped.get(error) !== false);
        }
        if (isStopped || error.loop || this.m.previous) {
          this.#add(state, error, isStopped ? 'stops' : 'ends');
        }
      }
    },
  } satisfies Observer;

  /**
   * Whether the program stops or recovers before it uses the producer again, `may` do so depending on a test
   * or a handler, or does neither as far as it is known.
   */
  recovers(error: ErrorRecord, fault: Fault): 'yes' | 'may' | 'no' {
    const all = (this.#byOperation.get(fault.site) ?? []).filter((use) => use.fault.mask & fault.mask);
    const later = all.filter(({ kind, time }) => kind === 'reuses' || time !== 'at-once');
    const own = later.filter((use) => use.error === error && use.time === 'next-call');
    const uses = own.length > 0 ? own : later;
    const reuses = uses.filter((use) => use.kind === 'reuses' && (use.error === error || !use.fault.doubt));
    if (reuses.length > 0) {
      const excusedOn = ({ branches }: Use): bigint =>
        branches.reduce((mask, branch) => mask | recoveredBeside(branch, all), 0n);
      return reuses.some((use) => use.fault.mask & fault.mask & ~excusedOn(use)) ? 'no' : 'may';
    }
    // What follows must be due to the failure. A call that makes its own producer, or finds its buffer empty,
    // has not recovered.
    const hasStored = reactionsTo(this.m, fault).some(({ kind }) => kind === 'store');
    // If other paths of the next call do use the producer, one that ends without it just has nothing to send.
    const isNeverUsed = later.every(({ kind, time }) => kind !== 'reuses' || time !== 'next-call');
    const isDueToFailure = ({ kind, time, hasReadRecord, branches }: Use): boolean =>
      kind === 'ends'
        ? time === 'next-call' && hasReadRecord && isNeverUsed
        : hasReadRecord ||
          hasStored ||
          branches.length > 0 ||
          (kind === 'stops' && time === 'next-iteration');
    const recoveries = uses.filter(({ kind }) => kind !== 'reuses');
    return fault.mask & ~variantsWhere(recoveries, isDueToFailure) ? 'no' : 'yes';
  }

  /** Whether the same producer is connected again after an error, on its path or in the next call. */
  isReconnected(error: ErrorRecord): boolean {
    return has(error, Status.Reconnected) || this.#reconnected.has(error);
  }

  /** Whether the call after an error is seen to close its producer or to get another one. */
  isReplacedInNextCall(error: ErrorRecord, { site }: Fault): boolean {
    const uses = this.#byOperation.get(site) ?? [];
    return uses.some((use) => use.error === error && use.time === 'next-call' && use.kind === 'recovers');
  }

  /**
   * Whether every path of an error has stopped the server, the timer or the consumer that would make the next
   * call.
   */
  hasStopped(error: ErrorRecord): boolean {
    return this.#hasStopped.get(error) === true;
  }

  /** Whether some path recovers from each variant of a fault, without waiting for a limit. */
  hasRecoveryFor({ site, mask }: Fault): boolean {
    return !(mask & ~variantsWhere(this.#byOperation.get(site) ?? [], isRecoveryInTime));
  }
}

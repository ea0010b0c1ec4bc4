/*
 * Records where handlers recover, by replacing or closing the producer or stopping the program, and which
 * errors of each operation get there. recovery-suspects.ts compares these paths with those that keep the
 * producer. Here the recovery is at `renew()`, and only the fencing errors reach it:
 *
 *   catch (error) { if (isFenced(error)) await renew(); throw error; }
 */
import {
  has,
  joinChoices,
  Status,
  type Choice,
  type ErrorRecord,
  type ErrorOrigin,
  type Reaction,
} from '../../../domain/errors.ts';
import { isWithin, type Site } from '../../../domain/sites.ts';
import type { State } from '../../../domain/state.ts';
import { isOnRequest } from '../../../engine/entry-points/invoke.ts';
import type { Interpreter } from '../../../engine/interpreter.ts';
import { reactionsTo } from '../../../engine/errors/reactions.ts';
import { STOPPED } from '../../../engine/entry-points/second-call.ts';
import type { Observer } from '../../../kafka/events.ts';
import type { SilenceReason } from '../../silence-reason.ts';
import { eventsAfter, silenceReasonFor, recoveryOf } from './path-effects.ts';
import { isModelCode } from '../../../project/project.ts';
import { soleError } from '../../queries/sole-error.ts';

export interface Recovery {
  readonly handler: Site;
  /** Where the recovery starts: the close, the creation or assignment of a new producer, or the exit. */
  readonly site: Site;
  /** The variants that reach it. */
  readonly mask: bigint;
  readonly choices: readonly Choice[];
}

/** The recoveries from the errors of one operation. */
export interface Recovered {
  /** The first step of each recovery. */
  readonly bySite: Map<Site, Recovery>;
  /** The places where the producer is dropped or replaced, even if a close came first. */
  readonly replacements: Map<Site, Recovery>;
  /** The variants after which some path replaces the producer. */
  replaced: bigint;
  /** Whether such a path then throws out of its entry point. */
  throwsAfterReplacing: boolean;
  /**
   * The keys of the unknown calls and shared writes that the recovering paths have too. Those paths recover
   * by other means, so `audit` is not the recovery in `audit(error); if (isFenced(error)) await renew();`.
   */
  readonly incidental: Set<string>;
}

/**
 * A handler that replaces the producer after a failure in a transaction. That shows that the recovery is its
 * function's job.
 */
export interface Owner {
  readonly handler: Site;
  /** Where the replacement starts. */
  readonly site: Site;
  readonly origin: ErrorOrigin;
  /** It throws after the replacement, and so expects to be called again after a throw. */
  throws: boolean;
}

/** Whether an error is that of a send, a commit or an abort. */
export const isInTransaction = ({ table }: ErrorRecord): boolean =>
  table !== undefined && ['send', 'sendOffsets', 'commit', 'abort'].includes(table.operation);

export class Recoveries {
  readonly byOperation = new Map<Site, Recovered>();
  /** The owner of each transaction's recovery, by its begin. */
  readonly owners = new Map<Site | undefined, Owner>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  /** Only the user's handlers can be owners. Of several, one that contains the replacement is preferred. */
  #addOwner(error: ErrorRecord, origin: ErrorOrigin, site: Site): void {
    const { begin, handler } = origin;
    if (!begin || !handler || isModelCode(handler.at) || !isInTransaction(error)) return;

    const known = this.owners.get(begin);
    if (!known || (!isWithin(known.site, known.handler) && isWithin(site, handler))) {
      this.owners.set(begin, { handler, site, origin, throws: known?.throws ?? false });
    }
  }

  #noteThrow({ origins }: ErrorRecord): void {
    for (const origin of origins) {
      this.#recoveredOf(origin).throwsAfterReplacing = true;
      const owner = this.owners.get(origin.begin);
      if (owner) owner.throws = true;
    }
  }

  #recoveredOf({ site }: ErrorOrigin): Recovered {
    const known = this.byOperation.get(site) ?? {
      bySite: new Map(),
      replacements: new Map(),
      replaced: 0n,
      throwsAfterReplacing: false,
      incidental: new Set(),
    };
    this.byOperation.set(site, known);
    return known;
  }

  /** Records that an origin's variants reach a step of a recovery, in the map that `steps` names. */
  #add(
    origin: ErrorOrigin,
    site: Site,
    handler: Site | undefined,
    steps: 'bySite' | 'replacements' = 'bySite',
  ): void {
    if (!handler) return;
    const bySite = this.#recoveredOf(origin)[steps];
    const { mask = 0n, choices = [] } = bySite.get(site) ?? {};
    bySite.set(site, {
      handler,
      site,
      mask: mask | origin.mask,
      choices: joinChoices(choices, origin.choices),
    });
  }

  /** Records a close, a replacement or an exit, unless the producer is already closed or replaced. */
  #noteFirstStep(state: State, site: Site): void {
    const error = soleError(state);
    if (error && !has(error, Status.ClosedOrReplaced)) {
      for (const origin of error.origins) this.#add(origin, site, origin.handler);
    }
  }

  /** Records a completed recovery, and the effects that its path has had on the way. */
  #noteCompletion(origins: readonly ErrorOrigin[], completion: 'replacement' | 'exit'): void {
    for (const origin of origins) {
      const recovered = this.#recoveredOf(origin);
      if (completion === 'replacement') recovered.replaced |= origin.mask;
      for (const { key } of origin.reactions) recovered.incidental.add(key);
    }
  }

  /** Records `if (isFenced(error)) server.close()` as a recovery, at the place of that test. */
  #noteStop({ origins }: ErrorRecord): void {
    for (const origin of origins) {
      const choice = origin.choices.at(-1);
      if (choice) this.#add(origin, choice.site, choice.handler);
    }
  }

  readonly observer = {
    replacing: (state, site) => {
      this.#noteFirstStep(state, site);

      const error = soleError(state);
      if (error && !has(error, Status.Replaced)) {
        for (const origin of error.origins) this.#add(origin, site, origin.handler, 'replacements');
      }

      const lastCaught = state.errors.findLast((other) => other.table && has(other, Status.Caught));
      if (lastCaught?.origins[0] && !has(lastCaught, Status.Replaced)) {
        this.#addOwner(lastCaught, lastCaught.origins[0], site);
      }
    },
    operation: ({ operation, state, site, producer }) => {
      const error = soleError(state);
      if (operation === 'close' && error?.producer === producer) this.#noteFirstStep(state, site);
      if (operation === 'begin' && error && has(error, Status.Replaced)) {
        this.#noteCompletion(error.origins, 'replacement');
      }
    },
    exit: ({ state, kind, site }) => {
      const [first] = state.errors;
      if (first && kind === 'throw' && has(first, Status.Replaced) && !has(first, Status.Caught)) {
        this.#noteThrow(first);
      }

      const error = soleError(state);
      if (!error) return;
      if (kind === 'exit') {
        this.#noteFirstStep(state, site);
        this.#noteCompletion(error.origins, 'exit');
      } else if (recoveryOf(state, error) === 'replaced') {
        this.#noteCompletion(error.origins, 'replacement');
      } else if (state.marks & STOPPED && !has(error, Status.ClosedOrReplaced)) {
        this.#noteStop(error);
      }
    },
  } satisfies Observer;

  /**
   * Records a delayed recovery: the handler only wrote shared state, such as a flag, and the next call of the
   * entry point created a new producer.
   */
  addDeferred(origin: ErrorOrigin, isThrown: boolean): void {
    const stores = origin.reactions.filter(({ kind }) => kind === 'store');
    const choice = origin.choices.at(-1);
    this.#noteCompletion([origin], 'replacement');
    this.#recoveredOf(origin).throwsAfterReplacing ||= isThrown;
    this.#addReactions(origin, stores);
    for (const { site } of stores) this.#add(origin, site, choice?.handler, 'replacements');
    // A write such as `failures++` is not among the reactions, so the test before it stands for the recovery.
    if (stores.length === 0 && choice) this.#add(origin, choice.site, choice.handler);
  }

  /** Records an event as a recovery: `if (isFenced(error)) this.emit('fatal')` leaves that to a listener. */
  addEvents(origin: ErrorOrigin): void {
    this.#addReactions(origin, eventsAfter(this.interpreter, origin));
  }

  /** The recoveries that a path could have reached. After a close, only a replacement is left to do. */
  availableTo(error: ErrorRecord, { site }: ErrorOrigin): Recovered | undefined {
    const all = this.byOperation.get(site);
    return all && has(error, Status.ClosedOrReplaced) ? { ...all, bySite: all.replacements } : all;
  }

  /** Whether the recovering paths have all results and effects of this one, so callers see no difference. */
  looksAlike(origin: ErrorOrigin, recovering: Recovered | undefined): boolean {
    return reactionsTo(this.interpreter, origin).every(({ key }) => recovering?.incidental.has(key));
  }

  /**
   * An effect of a path that may be another kind of recovery: a call of unknown code, or the write of a flag.
   * One that the recovering paths have too, such as `isBroken = isFenced(error)`, does not count.
   *
   * @param isReused - The next call is seen to get the producer, whatever flags are set.
   */
  otherRecoveryOf(
    origin: ErrorOrigin,
    recovering: Recovered | undefined,
    isReused: boolean,
  ): SilenceReason | undefined {
    const mayRecover = ({ key, kind, callee, site }: Reaction): boolean => {
      if (recovering?.incidental.has(key)) return false;
      // A call on the request, such as `next(error)`, only answers it.
      if (kind === 'call') return !isOnRequest(callee);
      // A write that `addDeferred` has recorded is the known recovery, and not another kind.
      return kind === 'store' && !isReused && !recovering?.bySite.has(site);
    };
    const reaction = reactionsTo(this.interpreter, origin).find(mayRecover);
    return silenceReasonFor(this.interpreter, origin, reaction);
  }

  /** Records reactions as recoveries, if they are in a handler that has tested the error. */
  #addReactions(origin: ErrorOrigin, reactions: readonly Reaction[]): void {
    for (const { site } of reactions) {
      const test = origin.choices.find(({ handler }) => handler && isWithin(site, handler));
      this.#add(origin, site, test?.handler);
    }
  }
}

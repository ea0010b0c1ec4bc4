/*
 * Recognises a program that keeps its own checkpoint as a group's offset, inside the transaction. If it reads
 * that offset again after a commit in doubt, it knows whether the commit has succeeded:
 *
 *   for (;;) {
 *     try { const done = await readCheckpoint(); return await writeFrom(done); } catch { await renew(); }
 *   }
 */
import { has, newStatus, wasInvalidated, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Term, Value } from '../../domain/values.ts';
import { functionsIn, mayReach, sourceValueOf } from '../../engine/calls/reached-code.ts';
import { caughtErrors, errorsWhere, mark } from '../../engine/errors/error-flow.ts';
import type { Interpreter, Invocation } from '../../engine/interpreter.ts';
import { calleeNameOf } from '../../ir/uses.ts';
import type { ClientCall, OperationEvent } from '../../kafka/events.ts';
import { isInvalidated } from '../../kafka/records/record-changes.ts';
import { looksLikeReadOfCommittedOffsets } from '../../name-guesses/kafka.ts';
import { silenceReasonAt, type SilenceReason } from '../silence-reason.ts';

/** The path has read committed offsets since the error. */
const READ_AGAIN = newStatus();

/** It has then tested something that it has read since the error, which may be the checkpoint. */
const COMPARED = newStatus();

export class Checkpoints {
  /** The begins of the transactions that send offsets. */
  readonly #withOffsets = new Set<Site | undefined>();
  /** For each failed call, a read that follows it. */
  readonly #reads = new Map<Site, Site>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  noteOperation({ operation, session }: OperationEvent): void {
    if (operation === 'sendOffsets') this.#withOffsets.add(session.begin);
  }

  #noteRead({ state, site }: Invocation): void {
    mark(state, caughtErrors(state), READ_AGAIN);
    for (const origin of state.errors.flatMap(({ origins }) => origins)) this.#reads.set(origin.site, site);
  }

  /** Whether a failed transaction has offsets, so that a read of them matters. */
  #followsCheckpoint({ state }: Invocation): boolean {
    return state.errors.some(({ origins }) => origins.some(({ begin }) => this.#withOffsets.has(begin)));
  }

  noteClientCall({ name, invocation }: ClientCall): void {
    if (this.#followsCheckpoint(invocation) && looksLikeReadOfCommittedOffsets(name)) {
      this.#noteRead(invocation);
    }
  }

  /** The read may be inside a function that the engine skips, such as `readCheckpoint()`. */
  noteUnknownCall(callee: Value, call: Invocation): void {
    const { interpreter } = this;
    if (!this.#followsCheckpoint(call)) return;
    const reads =
      looksLikeReadOfCommittedOffsets(call.code?.path.at(-1) ?? '') ||
      mayReach(
        interpreter,
        functionsIn(sourceValueOf(interpreter, callee)),
        ({ code }) => code.op === 'call' && looksLikeReadOfCommittedOffsets(calleeNameOf(code)),
      );
    if (reads) this.#noteRead(call);
  }

  noteTest(state: State, test: Term, site: Site): void {
    const isComparison = (error: ErrorRecord): boolean =>
      has(error, READ_AGAIN) &&
      test.freshTerms.some((term) => term.op === 'await' && wasInvalidated(error, term)) &&
      !error.origins.some((origin) => this.#isInReadingHelper(site, origin));
    mark(state, errorsWhere(state, isComparison), COMPARED);
  }

  /** A test such as `offset === '-1' ? 0 : Number(offset)` only computes the checkpoint. */
  #isInReadingHelper({ caller }: Site, { begin, site }: ErrorOrigin): boolean {
    const isAround = (inner: Site | undefined): boolean => !!caller && !!inner?.chain.includes(caller);
    return isAround(this.#reads.get(site)) && !isAround(begin);
  }

  /** The read of the checkpoint between an error and a send, if it may decide what is sent. */
  silenceReasonOf(
    error: ErrorRecord,
    { begin, site }: ErrorOrigin,
    payload: Term | undefined,
  ): SilenceReason | undefined {
    const isReadAgain = has(error, READ_AGAIN) && this.#withOffsets.has(begin);
    const isUsed = has(error, COMPARED) || (payload !== undefined && isInvalidated(payload, error));
    return silenceReasonAt(isReadAgain && isUsed && this.#reads.get(site), 'checkpoint');
  }
}

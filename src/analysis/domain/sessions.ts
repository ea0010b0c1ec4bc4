/*
 * The typestate of a producer and of its current transaction. A producer without a session is in an unknown
 * state.
 */
import type { ClientId } from '../../clients/index.ts';
import type { Doubt } from './doubts.ts';
import type { OperationCall } from './errors.ts';
import type { Site } from './sites.ts';
import type { Term, Value } from './values.ts';

/** `committing` and `aborting` follow a commit or an abort that has failed. */
export type Phase = 'unknown' | 'open' | 'committing' | 'committed' | 'aborting' | 'aborted';

export interface Session {
  readonly client: ClientId;
  readonly producer: Value;
  /** The value whose methods end the transaction: a handle, or the producer itself. */
  readonly handle: Value;
  readonly phase: Phase;
  readonly begin: Site | undefined;
  /** The last commit or abort. */
  readonly end: Site | undefined;
  /** The records sent in the transaction. */
  readonly payloads: readonly Term[];
  /** An operation that has lost a race against a timer, and is still pending. */
  readonly raceLoser?: OperationCall | undefined;
  /** Unknown code has received the handle and may have ended the transaction, or undone a close. */
  readonly isEscaped: boolean;
  /** A test such as `if (--remaining === 0)` could not be decided, so this path may be infeasible. */
  readonly doubt: Doubt | undefined;
  readonly isClosed: boolean;
  /** NestJS's `ClientKafka` replaces its producer: `due` after `close()`, and `done` after `connect()`. */
  readonly renewal?: 'due' | 'done' | undefined;
  /**
   * The set-up stage of a producer that was created on this path, before its first transaction; undefined if
   * unknown.
   */
  readonly setup: 'new' | 'connected' | 'initialised' | undefined;
}

export const newSession = (client: ClientId, producer: Value, handle: Value): Session => ({
  client,
  producer,
  handle,
  phase: 'unknown',
  begin: undefined,
  end: undefined,
  payloads: [],
  isEscaped: false,
  doubt: undefined,
  isClosed: false,
  setup: undefined,
});

export const isActive = ({ phase, isClosed }: Session): boolean =>
  !isClosed && (phase === 'open' || phase === 'committing' || phase === 'aborting');

export const hasEnded = ({ phase }: Session): boolean => phase === 'committed' || phase === 'aborted';

export const isUninitialised = ({ setup }: Session): boolean => setup === 'new' || setup === 'connected';

/** The parts of a session in which two states must agree to be joined. */
export function sessionKey(session: Session): string {
  if (session.isClosed) {
    return `${session.producer.id} closed ${Number(session.phase === 'committed')} ${Number(session.isEscaped)};`;
  }
  const raceLoser = session.raceLoser
    ? `${session.raceLoser.site.id}/${session.raceLoser.payload?.id ?? ''}`
    : '';
  const sites = isActive(session) ? `${session.begin?.id ?? ''} ${session.end?.id ?? ''} ${raceLoser}` : '';
  return `${session.producer.id} ${session.phase} ${session.setup ?? ''} ${sites} ${Number(session.isEscaped)};`;
}

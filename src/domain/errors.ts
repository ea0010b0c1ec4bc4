/* The errors that a path has met, and what has become of each. */
import type { Site } from './sites.js';
import { union, type Term, type Value } from './values.js';
import type { VariantTable } from './variants.js';

export const Status = {
  /** A handler has it. Otherwise it is propagating, or in a rejected promise. */
  Caught: 1,
  /** It was passed to unknown code, or its path has told somebody in another manner. */
  Surfaced: 2,
  /** It was added to a collection or assigned to a field. */
  Stored: 4,
  /** Its producer was closed or replaced. */
  Recovered: 8,
  /** The path has passed a condition that may end a retry. */
  Bounded: 16,
  /** Its handler has compared a counter, presumably with the loop's own limit. */
  Counted: 32,
  /** Its producer has been used again. */
  Reused: 64,
  /** The consumer was rewound, or passed to unknown code. */
  Rewound: 128,
  /** A user's function has turned it into a return value. */
  Returned: 256,
  /** Another transaction has begun. */
  Restarted: 512,
  /** Its handler has added to a list from which the work is taken. */
  Requeued: 1024,
  /** The client has been told to forget the transaction. */
  Cancelled: 2048,
} as const;

/** A call of a client's operation. */
export interface OperationCall {
  readonly site: Site;
  readonly table: VariantTable;
  readonly producer: Value;
  /** Where its transaction began, if on this path. */
  readonly begin: Site | undefined;
}

/** One step of what a path does after an error, for the handling map. */
export interface TraceStep {
  readonly kind: string;
  readonly site: Site;
  readonly previous: TraceStep | undefined;
}

/** One origin of an error. States that differ only in origins are joined, so that an error has many. */
export interface Fault {
  readonly site: Site;
  /** Undefined for an error of the application's own. */
  readonly call: OperationCall | undefined;
  /** Where its transaction began, if on this path. */
  readonly begin: Site | undefined;
  /** The variants that it can still be. */
  readonly mask: bigint;
  /** The records whose fate the error leaves open. */
  readonly payloads: readonly Term[];
  /** The commit that had succeeded before an error of the application's own. */
  readonly commit?: Site | undefined;
  /** The last handler that has caught it. */
  readonly handler: Site | undefined;
  /**
   * The sides that this path took of conditions that depend on the error and could not be decided, such as `12+ 15- `. Nothing is reported
   * for a fault with guesses. When both sides of a condition meet again, its guess is dropped.
   */
  readonly guesses: string;
  /** The effects of its path that may be a reaction to it. */
  readonly signals: readonly string[];
  readonly trace: TraceStep | undefined;
}

export interface ErrorRecord {
  /** The error's bit in the taint of values. There is one for each variant table, and {@link OWN_ERROR}. */
  readonly bit: number;
  readonly table: VariantTable | undefined;
  readonly producer: Value;
  readonly status: number;
  readonly faults: readonly Fault[];
  /** What a handler has thrown in its place. Whatever happens to that value happens to the error. */
  readonly carrier: Value | undefined;
  /** The roots that have taken a new value since it was raised. */
  readonly aged: readonly Term[];
  /** The loop around its origin that has started another iteration. */
  readonly loop: Site | undefined;
  /** The abort that followed it. */
  readonly abort: Site | undefined;
  /** The last handler or unknown call that received it after that abort; for an abort's error, at all. */
  readonly sink: Site | undefined;
}

/** The bit of an error that no client has raised. */
export const OWN_ERROR = 1;

export const has = (error: ErrorRecord, status: number): boolean => (error.status & status) !== 0;

export const withStatus = (error: ErrorRecord, status: number): ErrorRecord =>
  (error.status & status) === status ? error : { ...error, status: error.status | status };

export function newError(
  bit: number,
  producer: Value,
  fault: Pick<Fault, 'site' | 'call' | 'begin' | 'mask' | 'payloads' | 'commit'>,
): ErrorRecord {
  const faults = [{ ...fault, handler: undefined, guesses: '', signals: [], trace: undefined }];
  return {
    bit,
    table: fault.call?.table,
    producer,
    status: 0,
    faults,
    carrier: undefined,
    aged: [],
    loop: undefined,
    abort: undefined,
    sink: undefined,
  };
}

export const hasAged = ({ aged }: ErrorRecord, root: Term): boolean =>
  aged.some((mark) => mark === root || (mark.op === 'advanced' && mark.args[0] === root));

/** The variants that an error can be, whatever its origin. */
export const variantsOf = ({ faults }: ErrorRecord): bigint =>
  faults.reduce((mask, fault) => mask | fault.mask, 0n);

/** Notes that the path has taken one side of a condition that could not be decided. */
export function withGuess(fault: Fault, condition: Site, side: boolean): Fault {
  if (fault.guesses.includes(` ${condition.id}+`) || fault.guesses.includes(` ${condition.id}-`))
    return fault;
  return { ...fault, guesses: `${fault.guesses} ${condition.id}${side ? '+' : '-'}` };
}

const MAX_PAYLOADS = 12;

export const joinPayloads = (a: readonly Term[], b: readonly Term[]): readonly Term[] =>
  a.length >= MAX_PAYLOADS ? a : union(a, b);

function addFault(faults: readonly Fault[], fault: Fault): readonly Fault[] {
  const isSame = (other: Fault, guesses: string): boolean =>
    other.site === fault.site &&
    other.handler === fault.handler &&
    other.trace === fault.trace &&
    other.signals.join() === fault.signals.join() &&
    other.guesses === guesses;
  const known = faults.find((other) => isSame(other, fault.guesses));
  const mask = fault.mask | (known?.mask ?? 0n);
  const payloads = known ? joinPayloads(known.payloads, fault.payloads) : fault.payloads;
  if (known?.mask === mask && known.payloads === payloads) return faults;
  const joined = known
    ? faults.map((other) => (other === known ? { ...known, mask, payloads } : other))
    : [...faults, fault];
  if (fault.guesses === '') return joined;
  const opposite = fault.guesses.slice(0, -1) + (fault.guesses.endsWith('+') ? '-' : '+');
  const common = mask & (faults.find((other) => isSame(other, opposite))?.mask ?? 0n);
  return common === 0n
    ? joined
    : addFault(joined, {
        ...fault,
        mask: common,
        guesses: fault.guesses.slice(0, fault.guesses.lastIndexOf(' ')),
      });
}

/** Joins two records with the same {@link errorKey}. Gives `a` itself if `b` adds nothing. */
export function joinErrors(a: ErrorRecord, b: ErrorRecord): ErrorRecord {
  const faults = a.faults === b.faults ? a.faults : b.faults.reduce(addFault, a.faults);
  const aged = union(a.aged, b.aged);
  return faults === a.faults && aged === a.aged ? a : { ...a, faults, aged };
}

export const errorKey = (error: ErrorRecord): string =>
  `${error.bit} ${error.producer.id} ${error.status} ${error.carrier?.id ?? ''} ${error.loop?.id ?? ''} ${error.abort?.id ?? ''} ${error.sink?.id ?? ''};`;

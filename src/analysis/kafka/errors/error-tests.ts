/* Splits the set of variants that an error can be by a condition on it. */
import { profileOf, type ErrorVariant } from '../../../clients/index.ts';
import { DoubtReason, withDoubt } from '../../domain/doubts.ts';
import {
  joinChoices,
  OWN_VARIANT_MASK,
  REBALANCE_MASK,
  type ErrorRecord,
  type ErrorOrigin,
} from '../../domain/errors.ts';
import { errorNamedIn, type TestedError } from '../../domain/named-tests.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Term } from '../../domain/values.ts';
import type { VariantTable } from '../../domain/variants.ts';
import type { Split } from '../../engine/conditions.ts';
import type { Location } from '../../ir/instructions.ts';
import { categoryOfCode, type Settings } from '../../../settings.ts';
import type { Category } from '../../../taxonomy/index.ts';
import { rebalanceErrorOf } from '../consumers/heartbeats.ts';
import { Evaluation, isOwnClassTest, OWN_VARIANT } from './evaluation.ts';
import { respellingIn, type Respelling } from './own-error-names.ts';

/** The variants for which a condition is certainly true, and certainly false. */
export interface Answers {
  readonly yes: bigint;
  readonly no: bigint;
  /** The variants whose answer is guessed from the names in the condition. */
  readonly guessed: bigint;
}

/** The variants that are assumed to pass a test that is never true, such as one for a misspelt name. */
export type AssumedPasses = (condition: Term, site: Site, origin: ErrorOrigin) => bigint;

/** One side of a branch on an error. */
interface Side {
  readonly condition: Term;
  readonly site: Site;
  readonly holds: boolean;
  /** The last operation's table. An error of the application has none, so its tests use this one's client. */
  readonly reference: VariantTable | undefined;
}

export class ErrorTests {
  readonly #answers = new Map<string, Answers>();

  private readonly settings: Settings;
  /** Receives the location of each operation whose error meets a test with a guessed answer. */
  private readonly guessed: Set<Location>;
  private readonly assumedPasses: AssumedPasses | undefined;

  constructor(settings: Settings, guessed: Set<Location>, assumedPasses?: AssumedPasses) {
    this.settings = settings;
    this.guessed = guessed;
    this.assumedPasses = assumedPasses;
  }

  /** The category that the settings give to an error code or a class name. */
  declaredCategory(name: unknown): Category | undefined {
    return categoryOfCode(this.settings, name) ?? this.settings.errorClasses.get(String(name));
  }

  answers(condition: Term, { table, bit }: ErrorRecord): Answers {
    const key = `${condition.id} ${bit}`;
    let answers = this.#answers.get(key);
    if (answers) return answers;

    let [yes, no, guessed] = [0n, 0n, 0n];
    let mask = 1n;
    for (const variant of table?.variants ?? []) {
      const evaluation = table && new Evaluation(variant, table, bit, this.settings);
      const answer = evaluation?.holds(condition);
      if (evaluation?.hasGuessed) guessed |= mask;
      if (answer === true) yes |= mask;
      else if (answer === false) no |= mask;
      mask <<= 1n;
    }
    this.#answers.set(key, (answers = { yes, no, guessed }));
    return answers;
  }

  /**
   * The error that a test seems to ask for by name, as `isTimeout(error)` does. Undefined if no guess is
   * needed, because the settings or the client's own errors decide the test.
   */
  guessOf(test: Term, error: ErrorRecord | undefined): TestedError | undefined {
    const { spelling = '', exceptions } = this.respellingIn(test, error) ?? {};
    const [exception] = typeof exceptions === 'object' ? exceptions : [];
    const named = errorNamedIn(test) ?? (exception && { spelling, exception });
    if (!named || !error?.table || this.declaredCategory(named.spelling)) return undefined;

    const { yes, no } = this.answers(test, error);
    const isDecided = !profileOf(error.table.client).hasAssumedErrors && (yes | no) === error.table.all;
    return isDecided ? undefined : named;
  }

  /** The name in a test that an unidentified client may use. Such a test cannot be called dead. */
  respellingIn(test: Term, error: ErrorRecord | undefined): Respelling | undefined {
    return error?.table && profileOf(error.table.client).hasAssumedErrors ? respellingIn(test) : undefined;
  }

  #answersOf(condition: Term, error: ErrorRecord, reference: VariantTable | undefined): Answers {
    if (error.table || !reference) return this.answers(condition, error);

    const holdsFor = (variant: ErrorVariant): boolean | undefined =>
      new Evaluation(variant, reference, error.bit, this.settings).holds(condition);
    const ofOwnError = holdsFor(OWN_VARIANT);
    const rebalance = rebalanceErrorOf(reference.client);
    const ofRebalance = rebalance ? holdsFor(rebalance) : ofOwnError;
    const maskIf = (expected: boolean): bigint =>
      (ofOwnError === expected ? OWN_VARIANT_MASK : 0n) | (ofRebalance === expected ? REBALANCE_MASK : 0n);
    return { yes: maskIf(true), no: maskIf(false), guessed: 0n };
  }

  /** Keeps the variants of an error that can take one side of a branch. */
  #narrowed(error: ErrorRecord, side: Side): ErrorRecord {
    const { condition, reference } = side;
    const isTested = (error.bit & condition.taint) !== 0;
    // An error of the application may well be an instance of its own class, so it takes both sides.
    if (!isTested || (!error.table && isOwnClassTest(condition))) return error;

    const answers = this.#answersOf(condition, error, reference);
    if (answers.guessed) for (const origin of error.origins) this.guessed.add(origin.site.at);
    // `?.`, `??` and a test that every variant passes, such as `instanceof Error`, do not tell errors apart.
    const all = error.table?.all ?? OWN_VARIANT_MASK | REBALANCE_MASK;
    const isChoice = condition.op !== 'nullish' && answers.yes !== all;
    const origins = error.origins.flatMap((origin) => this.#splitOrigin(origin, answers, side, isChoice));
    return { ...error, origins };
  }

  /** Separates the variants that certainly take a side, those that may, and those that are assumed to. */
  #splitOrigin(before: ErrorOrigin, { yes, no }: Answers, side: Side, isChoice: boolean): ErrorOrigin[] {
    const { condition, site, holds } = side;
    const certain = before.mask & (holds ? yes : no);
    const undecided = before.mask & ~(yes | no);
    const assumed = holds ? no & (this.assumedPasses?.(condition, site, before) ?? 0n) : 0n;
    const chosen = { site, side: holds, mask: certain | undecided | assumed, handler: before.handler };
    const origin = isChoice ? { ...before, choices: joinChoices(before.choices, [chosen]) } : before;

    const parts: ErrorOrigin[] = [];
    if (certain) parts.push(certain === origin.mask ? origin : { ...origin, mask: certain });
    if (undecided) {
      const doubt = withDoubt(origin.doubt, site, DoubtReason.ErrorTest, holds);
      parts.push({ ...origin, mask: undecided, doubt });
    }
    if (assumed) {
      const doubt = withDoubt(origin.doubt, site, DoubtReason.NeverTrue);
      parts.push({ ...origin, mask: assumed, doubt });
    }
    return parts;
  }

  /**
   * The states in which a condition is true and false. Variants for which it is undecided take both sides,
   * with a doubt. A side that no variant of an error can take has no state.
   */
  split(state: State, condition: Term, site: Site, reference: VariantTable | undefined): Split {
    const take = (path: State, holds: boolean): State | undefined => {
      const side = { condition, site, holds, reference };
      path.updateErrors((error) => this.#narrowed(error, side));
      return path.errors.every(({ origins }) => origins.length > 0) ? path : undefined;
    };
    const other = state.fork();
    return [take(state, true), take(other, false)];
  }
}

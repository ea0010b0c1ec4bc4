/* What `check` has found. Every format is made from this. Lines and columns start at 1. */
import type { Cause } from '../../analysis/results/notes/unchecked-causes.ts';
import type { ClientId } from '../../clients/index.ts';

/** Replaces the text between two offsets. They count UTF-16 code units, after a byte order mark. */
export interface TextEdit {
  readonly range: readonly [number, number];
  readonly text: string;
}

/** A labelled part of a source line. */
export interface ReportStep extends Pick<Report, 'file' | 'line' | 'column' | 'endColumn' | 'source'> {
  readonly message: string;
}

/**
 * The APIs that differ in how a producer is recreated. Confluent's package has those of kafkajs and of
 * rdkafka.
 */
export type ProducerApi = 'kafkajs' | 'rdkafka' | 'platformatic' | 'kip-1050';

/** Where to find a program that shows the remedy. */
export interface RecipePointer {
  /** A sentence that ends with the command. */
  readonly recipe: string;
  readonly recipeCommand: string;
  /** The consumer's client, if the advice tells a consumer to exit. Not in the JSON output. */
  readonly exitingConsumer?: ClientId;
  /** The client, if the advice is for a relay or a job. Not in the JSON output. */
  readonly relay?: ClientId;
  /** Set if the recipe queues its calls, which does not suit a timer. `withAdviceForTimers` removes it. */
  readonly queued?: {
    /** The commits that the queue would guard. */
    readonly commits: readonly string[];
    /** The fields that replace those of the report, if only a timer reaches these commits. */
    readonly forTimer: Partial<RecipePointer & Pick<Report, 'message' | 'problem' | 'help'>>;
  };
  /** The recipe solves the problem in another way than the help does. The terminal leaves it out. */
  readonly recipeIsAlternative?: true;
}

/** A message followed by its pointer, for the formats that have one text. */
export const withRecipe = ({ message, recipe }: Pick<Report, 'message' | 'recipe'>): string =>
  recipe === undefined ? message : `${message} ${recipe}`;

export interface Report extends Partial<RecipePointer> {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly endLine: number;
  /** The column after the last character. */
  readonly endColumn: number;
  /** Without the plugin's namespace. */
  readonly rule: string;
  readonly severity: 'error' | 'warning';
  readonly message: string;
  /**
   * The parts of `message`: what is wrong, what to do, and the place of the cause if that is in another file.
   */
  readonly problem: string;
  readonly help: string;
  readonly cause?: string;
  /** The text of the first line. */
  readonly source: string;
  /** The path of the error, from the operation that fails to the wrong action. Empty for other reports. */
  readonly trace: readonly ReportStep[];
  readonly fix?: TextEdit & { readonly description: string };
  /** The tier `complete` is an unsafe fix, which `--unsafe-fixes` applies. `partial` is an editor fix. */
  readonly suggestions: readonly (TextEdit & {
    readonly description: string;
    readonly tier: 'complete' | 'partial';
  })[];
  /** Why a rule that has fixes offers none here. */
  readonly noFixReason?: string;
  /** `noFixReason` says only that no fix is known for such code. Not in the JSON output. */
  readonly hasNoKnownFix?: true;
  /** Present if the help asks a publisher for a new producer: the API of that producer. */
  readonly recreate?: ProducerApi;
}

export const unsafeFixOf = ({ suggestions }: Report): Report['suggestions'][number] | undefined =>
  suggestions.find(({ tier }) => tier === 'complete');

/** The transactions of one client in one file. */
export interface FileCoverage {
  readonly file: string;
  /** The package's name, or `unknown` for a producer that was recognised by its methods. */
  readonly client: string;
  /** Set if such a producer has the Java client's API. */
  readonly api?: 'kip-1050';
  /** Zero if the file only takes part in transactions that are counted for another. */
  readonly transactions: number;
}

/** The kind of the notes that `--error-on-unchecked` fails on. */
export const UNCHECKED = 'unchecked';

export const KEPT_PRODUCER_NOTE = 'kept-producer';

/** With its own presets, `check` has notes in the place of these rules. */
export const ADVISORY_RULES = ['no-unrecovered-producer', 'no-unchecked-transaction'] as const;

export type AdvisoryRule = (typeof ADVISORY_RULES)[number];

/** Something that the reader should know, but that is no report. */
export interface Note extends Partial<RecipePointer> {
  /** A stable name for programs, in kebab case. */
  readonly kind: string;
  readonly file: string;
  readonly line?: number;
  /** Whole sentences, without the file's name. */
  readonly message: string;
  /** Why a transaction is unchecked, as a stable name. */
  readonly reason?: Cause['reason'];
  readonly setting?: Cause['setting'];
  /** See {@link Report.recreate}. */
  readonly recreate?: ProducerApi;
  /** Equal for the notes on several handlers of one producer. Not in the JSON output. */
  readonly producerKey?: string;
  /**
   * The advisory rule whose level and disable comments apply to the note, and the column at which that rule
   * would report. Not in the JSON output.
   */
  readonly asWarning?: { readonly rule: AdvisoryRule; readonly column: number };
}

export const notePlace = ({ file, line }: Note): string => (line === undefined ? file : `${file}:${line}`);

export const noteText = (note: Note): string => `${notePlace(note)}: ${withRecipe(note)}`;

export interface CheckResult {
  /** The value of `--preset`. */
  readonly preset: string;
  readonly reports: readonly Report[];
  readonly notes: readonly Note[];
  readonly coverage: readonly FileCoverage[];
  /** The number of source files that were checked. */
  readonly files: number;
  /** The number of test files that were skipped. */
  readonly testFiles: number;
  /** The number of reports that `eslint-disable` comments turn off. */
  readonly suppressed: number;
  /** The number of errors that the suppressions file has recorded. */
  readonly baselined: number;
  /** The path of the suppressions file, if it was found above the working directory. */
  readonly baselineAbove?: string;
  /** Present if unused entries of the suppressions file fail the run: the commands that remove them. */
  readonly pruneCommands?: readonly string[];
  /** The number of warnings that `--quiet` leaves out. */
  readonly hiddenWarnings: number;
  /** The files that `--fix` has changed. */
  readonly fixed: readonly string[];
  /** One message for each file that could not be read, parsed or written. */
  readonly errors: readonly string[];
}

import type { ErrorVariant } from '../../../../src/clients/index.ts';
import type { Call } from '../comparison/explore.ts';
import type { InputLog, Input } from '../comparison/known-runs.ts';
import { errorOf } from '../../../harness/oracle/fakes/error-of.ts';
import { reactionTo } from '../../../harness/oracle/fakes/reaction.ts';
import { LIBRARIES } from '../libraries.ts';
import type { Driver } from '../../../harness/oracle/run.ts';
import type { OperationEvent, Fault, Recorder } from '../../../harness/oracle/trace.ts';
import type { Dialect } from './dialect.ts';
import { answerOf, compiledTest } from './error-tests.ts';
import type { GeneratedProgram } from './program-text.ts';
import { promisifyIn } from './promisify.ts';
import { serviceOf } from './service.ts';

/** The arguments of a generated program. */
export interface Choice {
  readonly flags: Readonly<Record<string, boolean | string>>;
  readonly items: readonly object[];
  /** The client error that the application's own error imitates, if any. */
  readonly ownError: ErrorVariant | undefined;
}

/** An invocation with its arguments. */
export interface ChosenCall extends Call {
  readonly choice: Choice;
}

/** The hooks that an instrumented program (instrumented.ts) calls. */
interface OracleModule {
  at<T>(line: number, receiver: T): T;
  flag(name: string): boolean | string;
  items(): readonly object[];
  test(index: number, error: unknown): boolean;
  /** Applies every test to the subject of a `switch`. */
  switched<T>(error: T): T;
  ownError(): Error;
}

const causeOf = (error: unknown): unknown => (error instanceof Error ? error.cause : undefined);

/** Supplies an instrumented program with its inputs, and records which it reads. */
export class InputTracker implements InputLog<ChosenCall> {
  readonly #read = new Map<string, Input<ChosenCall>>();
  readonly #dialect: Dialect;
  readonly #tests: readonly string[];
  #line: number | undefined;
  #faults: readonly Fault[] = [];
  #recorder: Recorder | undefined;

  constructor({ dialect, tests }: GeneratedProgram) {
    this.#dialect = dialect;
    this.#tests = tests;
  }

  /** The line of the call that is being made. */
  readonly lineOf = (): number | undefined => this.#line;

  get read(): ReadonlyMap<string, Input<ChosenCall>> {
    const isChosen = ({ fault }: OperationEvent): boolean =>
      fault !== undefined && this.#faults.includes(fault);
    // A later call's error may depend on the injected one.
    if (this.#recorder?.events.some((event) => event.outcome === 'failed' && !isChosen(event))) {
      this.#readReaction('whole');
    }
    return this.#read;
  }

  start(_: ChosenCall, faults: readonly Fault[]): void {
    this.#read.clear();
    this.#faults = faults;
    // The client branches on the error, too.
    this.#readReaction('kind');
  }

  /** Records that the run depends on how the client reacts to the injected errors. */
  #readReaction(of: 'kind' | 'whole'): void {
    const { client } = this.#dialect;
    const reaction = (fault: Fault | undefined): string | undefined =>
      fault && reactionTo(client, fault.operation, fault.variant)[of];
    for (const [at, fault] of this.#faults.entries()) {
      this.#read.set(`${of} of the reaction to ${at}`, {
        answer: reaction(fault),
        in: (_call, faults) => reaction(faults[at]),
      });
    }
  }

  /** An invocation of the program with these arguments. */
  callOf(choice: Choice, isUnusual: boolean, drive: Driver['drive']): ChosenCall {
    const moduleOf = (name: string, { recorder }: { readonly recorder: Recorder }): unknown => {
      if (name === 'oracle') return this.#moduleOf(choice, recorder);
      if (name === 'application') return serviceOf('app', recorder);
      return name === 'node:util' ? { promisify: promisifyIn(recorder) } : LIBRARIES[name];
    };
    return { choice, isUnusual, driver: { drive, moduleOf } };
  }

  #moduleOf(choice: Choice, recorder: Recorder): OracleModule {
    this.#line = undefined;
    this.#recorder = recorder;
    const dialect = this.#dialect;
    const ownErrors = new Set<unknown>();
    const record = (input: string, answer: unknown, of: Input<ChosenCall>['in']): void => {
      this.#read.set(input, { answer, in: of });
    };
    /** Records a test of an injected error; false for any other error. */
    const isChosen = (test: string, error: unknown, isCause: boolean, answer: boolean): boolean => {
      if (ownErrors.has(error)) {
        record(`${test} of ownError ${isCause}`, answer, (call) =>
          answerOf(test, dialect, call.choice.ownError, isCause),
        );
        return true;
      }
      const fault = recorder.events.find((event) => event.fault && event.error === error)?.fault;
      if (!fault) return false;
      const at = this.#faults.indexOf(fault);
      if (at < 0) return false;
      record(`${test} of ${at} ${isCause}`, answer, (_call, faults) =>
        answerOf(test, dialect, faults[at]?.variant, isCause),
      );
      return true;
    };
    const tested = (test: string, error: unknown): boolean => {
      const answer = compiledTest(test, dialect)(error);
      if (!isChosen(test, error, false, answer)) isChosen(test, causeOf(error), true, answer);
      return answer;
    };
    return {
      at: (line, receiver) => {
        this.#line = line;
        return receiver;
      },
      flag: (name) => {
        const answer = choice.flags[name] ?? true;
        record(name, answer, (call) => call.choice.flags[name] ?? true);
        return answer;
      },
      items: () => {
        record('items', choice.items, (call) => call.choice.items);
        return choice.items;
      },
      test: (index, error) => tested(this.#tests[index] ?? 'false', error),
      switched: (error) => {
        for (const test of this.#tests) tested(test, error);
        return error;
      },
      ownError: () => {
        const { ownError } = choice;
        const error = ownError ? errorOf(dialect.client, ownError) : new Error('the application');
        ownErrors.add(error);
        return recorder.ownError(error);
      },
    };
  }
}

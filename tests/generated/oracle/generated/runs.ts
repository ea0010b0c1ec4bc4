/*
 * The runs of a generated program: every combination of its inputs, with every error that it can distinguish.
 */
import { variantTable } from '../../../../src/analysis/domain/variants.ts';
import { explore, type Exploration, type Plan } from '../comparison/explore.ts';
import { byEffect, groupsOf, RAISING, type Groups } from '../comparison/groups.ts';
import { reactionTo } from '../../../harness/oracle/fakes/reaction.ts';
import { plainProgram } from '../../../harness/oracle/program.ts';
import type { ErrorVariant } from '../../../../src/clients/index.ts';
import type { Driver } from '../../../harness/oracle/run.ts';
import { InputTracker, type Choice, type ChosenCall } from './input-tracker.ts';
import { answerOf } from './error-tests.ts';
import { instrumentedText, THROW_OWN_ERROR } from './instrumented.ts';
import { FLAGS, type GeneratedProgram } from './program-text.ts';
import { serviceOf } from './service.ts';

const knownGroups = new Map<string, Groups>();

/**
 * The client's errors, grouped by the results of the program's tests on them and on errors that wrap them.
 */
function groupsOfProgram({ dialect, tests, text }: GeneratedProgram, isWithLocal: boolean): Groups {
  const wrappings = text.includes('cause: ') ? [false, true] : [false];
  const key = JSON.stringify([dialect.client, dialect.style, tests, wrappings, isWithLocal]);
  const groups =
    knownGroups.get(key) ??
    groupsOf(
      dialect.client,
      dialect.style,
      (_, variant, operation) =>
        [
          reactionTo(dialect.client, operation, variant).kind,
          ...tests.flatMap((test) => wrappings.map((isCause) => answerOf(test, dialect, variant, isCause))),
        ].join(),
      isWithLocal,
    );
  // Combinations of tests rarely recur.
  if (tests.length < 2) knownGroups.set(key, groups);
  return groups;
}

/** An object in which every field that is not given has a distinct string value. */
const recordNamed = (name: string, own: Readonly<Record<string, unknown>> = {}): object =>
  new Proxy(own, {
    get: (_, field) => (typeof field === 'string' ? (own[field] ?? `${name} ${field}`) : undefined),
  });

const ITEMS = [recordNamed('one'), recordNamed('two')];
const ORDER = recordNamed('order');

/**
 * The application's own errors: a plain one, and for each test a client error that passes it and a foreign
 * one with the tested field.
 */
function ownErrorsOf({ text, tests, dialect }: GeneratedProgram): (ErrorVariant | undefined)[] {
  if (!text.includes(THROW_OWN_ERROR)) return [undefined];
  const { client, style } = dialect;
  const variants = RAISING.flatMap((operation) => variantTable(client, operation, style).variants);
  const passing = tests.flatMap((test) => [
    variants.find((variant) => answerOf(test, dialect, variant)),
    fieldOnly(test),
  ]);
  return [undefined, ...passing.filter((variant) => variant !== undefined)];
}

/** An error with only the field that a test compares; undefined for other tests. */
function fieldOnly(test: string): ErrorVariant | undefined {
  const [, cause, field, value] = /^e(\??\.cause)?\??\.(\w+) === (.+)$/.exec(test) ?? [];
  if (field === undefined || value === undefined) return undefined;
  const plain = { classes: ['Error'], fields: {} };
  const layer = {
    classes: ['Error'],
    fields: { [field]: value.startsWith("'") ? value.slice(1, -1) : Number(value) },
  };
  return { row: 'unknown', layers: cause === undefined ? [layer] : [plain, layer] };
}

/** Every combination of flags, item lists and application errors. `isDeep` adds a list of one item. */
function* callsOf(program: GeneratedProgram, tracker: InputTracker, isDeep: boolean): Generator<ChosenCall> {
  const next = recordNamed('next', program.dialect.record);
  const lists = program.hasItems ? [ITEMS, ...(isDeep ? [ITEMS.slice(0, 1)] : []), []] : [ITEMS];
  const combinations = flagCombinations(program.flags);
  for (const [at, ownError] of ownErrorsOf(program).entries()) {
    for (const items of lists) {
      for (const flags of combinations) {
        const choice: Choice = { flags, items, ownError };
        const drive: Driver['drive'] = (exports, running) => {
          const entry = exports['run'] as (...args: readonly unknown[]) => unknown;
          const { a, b, kind } = flags;
          const response = serviceOf('response', running.recorder);
          running.call('run', () => entry(ORDER, items, next, a, b, kind, response));
        };
        // An application error that imitates a client error is unusual.
        yield tracker.callOf(choice, at > 0, drive);
      }
    }
  }
}

/** Every combination of the flags that the program reads. */
function flagCombinations(read: readonly string[]): Choice['flags'][] {
  let combinations: Choice['flags'][] = [{}];
  for (const [flag, values] of Object.entries(FLAGS)) {
    const possible = read.includes(flag) ? values : values.slice(0, 1);
    combinations = combinations.flatMap((flags) => possible.map((value) => ({ ...flags, [flag]: value })));
  }
  return combinations;
}

interface RunsOptions {
  /** Skip runs that must repeat an earlier one. */
  readonly isMemoised?: boolean;
  /** Inject three failures instead of two, errors of the client's local state too, and try a single item. */
  readonly isDeep?: boolean;
}

/** The invocations of a generated program, and the failures to inject into them. */
export function planOf(
  program: GeneratedProgram,
  { isMemoised = true, isDeep = false }: RunsOptions = {},
): Plan<ChosenCall> {
  const groups = groupsOfProgram(program, isDeep);
  const effects = byEffect(program.dialect.client, groups);
  const tracker = new InputTracker(program);
  return {
    program: plainProgram('generated.js', instrumentedText(program)),
    calls: callsOf(program, tracker, isDeep),
    groupsFor: ({ operation }) => groups.get(operation) ?? [],
    effectsFor: ({ operation }) => effects.get(operation) ?? [],
    testsErrors: program.tests.length > 0,
    depth: isDeep ? 3 : 2,
    inputs: isMemoised ? tracker : undefined,
    lineOf: tracker.lineOf,
  };
}

/** Explores a generated program. */
export const runsOf = (program: GeneratedProgram, options?: RunsOptions): Promise<Exploration> =>
  explore(planOf(program, options));

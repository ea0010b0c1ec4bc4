/* The runs of a generated program: every combination of its inputs, with every error that it can distinguish. */
import { variantTable } from '../../../src/domain/variants.js';
import { explore, type Exploration } from '../comparison/explore.js';
import { byEffect, groupsOf, RAISING, type Groups } from '../comparison/groups.js';
import { reactionTo } from '../fakes/reaction.js';
import { plainProgram } from '../program.js';
import type { ErrorVariant } from '../../../src/clients/index.js';
import type { Driver } from '../run.js';
import { Asking, type Choice, type ChosenCall } from './asking.js';
import { answerOf } from './error-tests.js';
import { instrumentedText, MISHAP } from './instrumented.js';
import { FLAGS, type GeneratedProgram } from './program-text.js';

const knownGroups = new Map<string, Groups>();

/** The errors of the client, put together where the program's tests do not tell them apart, as they are or as a cause. */
function groupsOfProgram({ dialect, tests, text }: GeneratedProgram, isWithLocal: boolean): Groups {
  const ways = text.includes('cause: ') ? [false, true] : [false];
  const key = JSON.stringify([dialect.client, dialect.style, tests, ways, isWithLocal]);
  const groups =
    knownGroups.get(key) ??
    groupsOf(
      dialect.client,
      dialect.style,
      (_, variant, operation) =>
        [
          reactionTo(dialect.client, operation, variant).kind,
          ...tests.flatMap((test) => ways.map((isCause) => answerOf(test, dialect, variant, isCause))),
        ].join(),
      isWithLocal,
    );
  // More tests than one hardly come together again.
  if (tests.length < 2) knownGroups.set(key, groups);
  return groups;
}

/** A thing whose every field is a text of its own, but for those that it has. */
const thing = (name: string, own: Readonly<Record<string, unknown>> = {}): object =>
  new Proxy(own, {
    get: (_, field) => (typeof field === 'string' ? (own[field] ?? `${name} ${field}`) : undefined),
  });

const ITEMS = [thing('one'), thing('two')];
const ORDER = thing('order');

/**
 * Errors of the application's own: a plain one, and for each of the program's tests one that passes it, and one of no class of the
 * client's that has the field which is tested.
 */
function mishapsOf({ text, tests, dialect }: GeneratedProgram): (ErrorVariant | undefined)[] {
  if (!text.includes(MISHAP)) return [undefined];
  const { client, style } = dialect;
  const variants = RAISING.flatMap((operation) => variantTable(client, operation, style).variants);
  const passing = tests.flatMap((test) => [
    variants.find((variant) => answerOf(test, dialect, variant)),
    fieldOnly(test),
  ]);
  return [undefined, ...passing.filter((variant) => variant !== undefined)];
}

/** An error that has nothing but the field that a test compares; undefined where the test asks something else. */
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

/**
 * What a program is called with: its flags in every combination, with items and without, and what goes wrong on its side.
 *
 * @param isDeep - With a single item, too, behind which nothing comes.
 */
function* callsOf(program: GeneratedProgram, asking: Asking, isDeep: boolean): Generator<ChosenCall> {
  const next = thing('next', program.dialect.record);
  const lists = program.hasItems ? [ITEMS, ...(isDeep ? [ITEMS.slice(0, 1)] : []), []] : [ITEMS];
  const ways = waysOf(program.flags);
  for (const [at, mishap] of mishapsOf(program).entries()) {
    for (const items of lists) {
      for (const flags of ways) {
        const choice: Choice = { flags, items, mishap };
        const drive: Driver['drive'] = (exports, running) => {
          const entry = exports['run'] as (...args: readonly unknown[]) => unknown;
          const { a, b, kind } = flags;
          running.call('run', () => entry(ORDER, items, next, a, b, kind));
        };
        // That an error of the application's own looks like one of the client's need not be thought of.
        yield asking.callOf(choice, at > 0, drive);
      }
    }
  }
}

/** What the flags can be: those that the program reads in every combination. */
function waysOf(read: readonly string[]): Choice['flags'][] {
  let ways: Choice['flags'][] = [{}];
  for (const [flag, values] of Object.entries(FLAGS)) {
    const possible = read.includes(flag) ? values : values.slice(0, 1);
    ways = ways.flatMap((way) => possible.map((value) => ({ ...way, [flag]: value })));
  }
  return ways;
}

interface RunsOptions {
  /** Skip runs that must repeat an earlier one. */
  readonly isMemoised?: boolean;
  /** Inject three failures instead of two, errors of the client's local state too, and try a single item. */
  readonly isDeep?: boolean;
}

/** Explores a generated program. */
export function runsOf(
  program: GeneratedProgram,
  { isMemoised = true, isDeep = false }: RunsOptions = {},
): Promise<Exploration> {
  const groups = groupsOfProgram(program, isDeep);
  const effects = byEffect(program.dialect.client, groups);
  const asking = new Asking(program);
  return explore({
    program: plainProgram('generated.js', instrumentedText(program)),
    calls: callsOf(program, asking, isDeep),
    groupsFor: ({ operation }) => groups.get(operation) ?? [],
    effectsFor: ({ operation }) => effects.get(operation) ?? [],
    testsErrors: program.tests.length > 0,
    depth: isDeep ? 3 : 2,
    inquiry: isMemoised ? asking : undefined,
    lineOf: asking.lineOf,
  });
}

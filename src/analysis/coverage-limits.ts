/*
 * The limits that can make the analysis skip a file, a caller or an entry point, or stop one early. Raising
 * one checks more code and takes longer: measure both with `npm run compare -- large --plant-mistakes`.
 *
 * "Notice" says how the user learns that the limit has left something out. A `step-limit` note and a report
 * of `require-complete-analysis` both fail `--error-on-unchecked`. results/notes/unreached-calls.ts says
 * which calls "may be hidden". docs/rules/require-complete-analysis.md tells users what they can miss.
 *
 * Limits of caches, of display, and of the precision of values and helper calls are defined where they apply.
 */

// Files that are not read

/**
 * A larger file is not analysed. It is nearly always generated, and can take minutes.
 * Notice: a note, `explain`, and `require-complete-analysis` if its text shows a transaction.
 */
export const MAX_SOURCE_BYTES = 2_000_000;

/**
 * A larger import is not parsed, which saves time and memory. Its exports are unknown code.
 * Notice: `require-complete-analysis`, or an `unreadable-package` note for an installed wrapper.
 */
export const MAX_FILE_BYTES = 1_000_000;

/**
 * The text of a larger import is not even searched, so its transactions select no callers.
 * Notice: a `too-large` note, if the file is among those checked.
 */
export const MAX_SCANNED_BYTES = 20_000_000;

/**
 * The most imports that the analysis of one file parses. Further ones are unknown code.
 * Notice: `require-complete-analysis` reports it.
 */
export const MAX_LOADED_FILES = 500;

/**
 * The most source files of a package that are indexed, since that reads them all. Its largest folders come
 * last. Importers and implementations beyond the limit are not found, and a fix must assume that there are
 * callers.
 * Notice: one `step-limit` note for the package, if it has a transaction.
 */
export const MAX_INDEXED_FILES = 10_000;

/**
 * The most files that are searched for Kafka code from one entry of an installed package: of a wrapper, and
 * of a package that only may be one. It keeps frameworks cheap, but can miss a transaction deep inside.
 * Notice: an `unreadable-package` note, if a further file has a transaction.
 */
export const MAX_INSTALLED_FILES = { wrapper: 500, other: 100 };

// Callers and imports that are not selected

/**
 * A package is large if more of its files than this can reach a transaction. To keep its lint short, imports
 * that are far from Kafka are not executed, callers are pruned early and get fewer steps, and a function that
 * several files give a publisher is checked with one of them.
 * Notice: a `step-limit` note if a caller runs out of steps, or if another file gives a function other
 * publishers. For pruning, see {@link COSTLY_STEPS}.
 */
export const MAX_SMALL_FILES = 40;

/**
 * Fewer files cost as much if they are long: a package is also large if they exceed both of these.
 * Notice: as for {@link MAX_SMALL_FILES}.
 */
export const MAX_SMALL_CODE = { files: 5, words: 6_000 };

/**
 * A method name is common if more files than this have it, among those that can reach a transaction. It then
 * selects callers only within two imports of a file that defines it or exports its object. Otherwise every
 * `update()` would be executed.
 * Notice: a `step-limit` note on a call that may be hidden.
 */
export const MAX_FILES_WITH_NAME = 12;

/**
 * If more files of a package can reach a transaction, any name selects callers only within four imports (see
 * `passedOnNearby`). Otherwise one import cycle selects the whole package.
 * Notice: a `step-limit` note on a call that may be hidden.
 */
export const MAX_FILES_FOR_ANY_DISTANCE = 300;

/**
 * An import without Kafka whose top level is longer holds schemas or the like. In a large package, its values
 * stay unknown unless a transaction or an error depends on them.
 * Notice: a `step-limit` note, if it has a client's settings, a worker's concurrency, or a function that gets
 * a publisher.
 */
export const MAX_TOP_LEVEL_INSTRUCTIONS = 3_000;

/**
 * If such a top level makes more calls and has few functions, it is left out in a small package too.
 * Notice: as for {@link MAX_TOP_LEVEL_INSTRUCTIONS}.
 */
export const MAX_TOP_LEVEL_CALLS = 1_000;

/**
 * The search for error handlers executes this many routers of a small package for each linted file. If there
 * are more, it skips those that seem to have no handler and do not mount the route.
 * Notice: a `step-limit` note on a route that a skipped router may mount, if an error handler's place is
 * then unknown.
 */
export const MAX_EXECUTED_ROUTERS = 20;

/**
 * How many of a file's nearest importers are analysed for the producer settings that they pass.
 * Notice: a mistake that only a further importer reveals is reported at its call instead.
 */
export const MAX_SETTINGS_IMPORTERS = 10;

/**
 * The most importers that are analysed again to verify one fix. If there are more, none is, and the fix is
 * judged as for unknown callers.
 * Notice: the tier of the fix.
 */
export const MAX_VERIFIED_IMPORTERS = 6;

/**
 * How many of a file's importers, direct or not, are looked at and how many of those are analysed, to see
 * whether they recover its producer or complete its transaction.
 * Notice: a `step-limit` note, if a report or a warning depends on the importers.
 */
export const MAX_VISITED_IMPORTERS = 100;
export const MAX_ANALYSED_IMPORTERS = 12;

// Dependency injection. Beyond these limits, the calls of an injected publisher may go unchecked.

/**
 * The most files of a package that the search for injected publishers executes, once each. Without a limit,
 * an import cycle makes it execute the whole package.
 * Notice: one `step-limit` note for the package.
 */
export const MAX_SEARCHED_FILES = 200;

/**
 * How many levels of importers are searched for the code that injects a value. Each level multiplies the
 * files to execute.
 * Notice: a `step-limit` note on a call that may be hidden.
 */
export const MAX_INJECTION_DISTANCE = 3;

/**
 * A type with more implementations, such as an interface for command handlers, is not resolved to any of
 * them. A wrong choice would give false reports.
 * Notice: a `step-limit` note on a call that may be hidden.
 */
export const MAX_IMPLEMENTATIONS = 4;

/**
 * The steps of a file that constructs a service, besides a share for the length of its top level. What it
 * injects later is not seen.
 * Notice: a `step-limit` note on a call that may be hidden, or on a route whose error handlers are searched.
 */
export const MAX_WIRING_STEPS = 15_000;

/**
 * The further steps that all such files together may take to build tables, before those use up their own
 * steps.
 * Notice: as for {@link MAX_WIRING_STEPS}.
 */
export const MAX_WIRING_TABLE_STEPS = 40_000;

/**
 * The most fields, items and captured variables of an argument that are searched for a publisher. The search
 * is repeated for many calls, so one in a huge context object can be missed.
 * Notice: a `step-limit` note on a call that may be hidden.
 */
export const MAX_SEARCHED_PARTS = 200;

/**
 * The most sets of dependencies with which one function becomes an entry point. Each costs a run of the
 * function, and further ones are usually alike.
 * Notice: a `step-limit` note, if a further set has a publisher in another argument or field.
 */
export const MAX_DEPENDENCY_SETS = 2;

/**
 * A file whose client was inferred runs again with its injected producer only if it has taken fewer steps
 * than this. A costlier one lacks the rules that need the exact client.
 * Notice: `check` says "an unidentified client", and has a `step-limit` note if a dependency is injected.
 */
export const MAX_STEPS_TO_REFINE = 10_000;

// Entry points that are not run, or not to their end

/**
 * The most times that one function is queued as an entry point, with different captured values or receivers.
 * A factory could otherwise queue its closure without end. A mistake that only a further instance has is
 * missed.
 * Notice: a `step-limit` note, if a further instance leads to other code.
 */
export const MAX_ACTIVATIONS = 3;

/**
 * The most states from which one entry point runs again with its old producer. As many more may have a new
 * one. Each costs a run, and a reuse that only a further state shows is missed.
 * Notice: a `step-limit` note, if such a state keeps its producer and is assumed to recover as the others do.
 */
export const MAX_SECOND_CALLS = 6;

/**
 * Second calls that may never happen only show whether the producer is replaced. No further one is started
 * once those of an entry point have taken this many steps.
 * Notice: as for {@link MAX_SECOND_CALLS}.
 */
export const MAX_OPTIONAL_STEPS = 1_500;

/**
 * The steps of a file, which ensure that its lint ends: a base, and a share for each instruction, up to a
 * maximum. Imported instructions have a larger share, because only the functions that are executed count.
 * Notice: `require-complete-analysis` reports it.
 */
export const FILE_STEPS = {
  base: 300_000,
  perInstruction: 200,
  perImportedInstruction: 600,
  maximum: 1_000_000,
};

/**
 * What an entry point gets even after others have used up the budget. It suffices for a short transaction.
 * Notice: as for {@link FILE_STEPS}.
 */
export const MIN_GRANT = 2_000;

/**
 * The steps of a caller: a file that begins no transaction itself. An entry point gets `search` steps to
 * reach one, and `checked` more if that transaction is analysed in its own file. Otherwise it gets its full
 * share of the budget. Once its functions have spent `file` steps, the remaining entry points get a quarter
 * of each. Callers are many, so the budget is small, and a retry in a long caller can be missed. A direct
 * caller gets fewer steps only in a large package: in a small one, that would lose reports in long consumers.
 * Notice: a `step-limit` note.
 */
export const CALLER_STEPS = {
  caller: { search: 12_000, checked: 30_000, file: 60_000 },
  'caller-in-large-package': { search: 12_000, checked: 6_000, file: 20_000 },
  'distant-caller': { search: 4_000, checked: 4_000, file: 12_000 },
};

/**
 * The steps after which something is costly, and is pruned. That can miss a mistake that needs a rare
 * combination of flags and failures. Tests change the values, to force or disable pruning.
 * Notice: `explain` lists the pruned functions. A runaway that leaves an error unfollowed gets a `step-limit`
 * note.
 */
export const COSTLY_STEPS = {
  /** One execution of a loop or a recursion. */
  loop: 2_000,
  loopInTransaction: 6_000,
  /** All executions of one call, in an entry point that is costly itself. */
  call: 300,
  /** An entry point goes on to the next {@link Stage} each time that it has taken this many steps. */
  entryPoint: 5_000,
  /** The same for a caller in a large package, for a search for dependencies, and in a costly run. */
  entryPointPrunedEarly: 600,
  /** All entry points of a file. */
  run: 30_000,
  /**
   * An entry point that takes this many steps despite pruning stops executing its costly functions. Once its
   * file has taken 1.5 times as many, that happens after a tenth of them.
   */
  runaway: 40_000,
};

/**
 * The most states that one block keeps apart, since each new state is compared with them. Further paths end.
 * Notice: `require-complete-analysis` reports it.
 */
export const MAX_STATES = 256;

/**
 * Deeper calls are not followed, which protects the interpreter's own stack.
 * Notice: `require-complete-analysis` reports it.
 */
export const MAX_CALL_DEPTH = 64;

/**
 * The most rows of a table that a loop goes through one by one. Kafka has about 130 error codes. A wrong
 * default behind a longer table is missed.
 * Notice: `require-complete-analysis` reports it.
 */
export const MAX_ROWS = 200;

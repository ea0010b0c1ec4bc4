interface Difference {
  /** By change: a kind with + is newly reported, and one with - is lost. */
  readonly changes: Readonly<Record<string, string>>;
  readonly cause: string;
}

/** The known limits of the analysis: the programs whose findings a change alters. */
export const DIFFERENCES: Readonly<Record<string, Difference>> = {
  'correct/java-api/class-in-the-chain-of-causes.ts': {
    changes: { 'imported helpers named like loggers': '+futile-retry +unguarded-abort' },
    cause: "False reports: an imported test of the error that has a logger's name is not executed.",
  },
  'correct/libraries/crop-yields-async-retry-bail-kafkajs.ts': {
    changes: { 'normalise-error': '+left-open' },
    cause: 'The promise of async-retry is taken to reject although a later attempt has opened a transaction.',
  },
  'correct/libraries/observables.mjs': {
    changes: { 'log-and-rethrow': '+left-open' },
    cause: 'Inside of a `try` block, a call that is not awaited is taken to throw.',
  },
  'correct/loops/begin-again-in-the-handler.js': {
    changes: { 'name-callback': '+swallowed' },
    cause: 'False report: a handler that begins again is not accepted if it is held in a local variable.',
  },
  'correct/promises/util-callbackify-promise-with-resolvers-abortsig.ts': {
    changes: { 'log-and-rethrow': '+left-open' },
    cause: 'Inside of a `try` block, a call that is not awaited is taken to throw.',
  },
  'correct/unknown-code/hooks.ts': {
    changes: { 'move-helpers': '+swallowed' },
    cause: 'The move exports the base object, whose own hook does swallow the error.',
  },
  'incorrect/no-abort-after-commit/settlement-race.ts': {
    changes: { 'name-receiver': '-invalid-order' },
    cause: 'A producer that is copied from its private field to a variable may be connected elsewhere.',
  },
  'incorrect/no-commit-after-failed-send/quilt-patterns.js': {
    changes: { 'imported helpers named like loggers': '-raw-offset' },
    cause:
      "An imported function with a logger's name is not executed before a failure, so its result is unknown.",
  },
  'incorrect/no-concurrent-transactions/confluent-flags.ts': {
    changes: { 'move-helpers': '-swallowed' },
    cause:
      'The handler only closes, so its own file leaves the error to the caller, whose file reports just the reuse.',
  },
  'incorrect/no-concurrent-transactions/two-consumers-one-producer.js': {
    changes: { 'move-helpers': '-concurrent' },
    cause: 'The file that starts both consumers does not enter the handlers of another file.',
  },
  'incorrect/no-dead-error-check/seat-upgrades.service.ts': {
    changes: { 'move-constants': '-dead-test', 'move-variables': '-dead-test', 'move-helpers': '-dead-test' },
    cause: 'The two dead names of an imported set share one report, at its look-up.',
  },
  'incorrect/no-defunct-producer-reuse/falconry.js': {
    changes: { 'assign-later': '-defunct-reuse' },
    cause:
      'A waiter that is taken from a list into a `let` is unknown code, which may close the producer that it is given.',
  },
  'incorrect/no-defunct-producer-reuse/ropeway-tickets.js': {
    changes: { loggedEvent: '-defunct-reuse', loggedField: '-defunct-reuse', tally: '-defunct-reuse' },
    cause:
      'The class is an exported emitter. Once the file adds any listener, its event may be the recovery.',
  },
  'incorrect/no-floating-transaction-call/photo-tagger.ts': {
    changes: { 'if-to-switch': '-floating' },
    cause: 'A `switch` without a default on an unknown value is taken to match one of its cases.',
  },
  'incorrect/no-abortable-handling-around-abort/ski-passes.js': {
    changes: { 'extract-predicate': '+abort-loop -abortable-test' },
    cause: 'A helper may be a general classifier, so the same rule reports the second abort instead.',
  },
  'incorrect/no-transactional-send-retry/mail-merge.ts': {
    changes: { 'name-receiver': '-invalid-order' },
    cause: 'A producer that is copied from its private field to a variable may be connected elsewhere.',
  },
  'incorrect/no-unguarded-abort/cargo-seals.ts': {
    changes: { rename: '-unguarded-abort' },
    cause: 'A function that calls the client under a computed name is found only by the name `producer`.',
  },
  'incorrect/no-unguarded-abort/ski-lifts.js': {
    changes: { 'move-helpers': '-unguarded-abort' },
    cause:
      'Methods that are assigned to the prototype of an imported constructor are not entered on an instance.',
  },
  'incorrect/no-unguarded-abort/tram-delays.ts': {
    changes: { 'try-to-chain': '-dead-test' },
    cause:
      "The `catch()` on a function's promise also gets the application's own errors, and one of those may be named `ResponseError`.",
  },
  'incorrect/require-next-offset/clickstream-sessions.ts': {
    changes: { 'for-of-to-index': '-raw-offset' },
    cause: 'An element that is read by its index from a copied list is not known to be a consumed record.',
  },
  'incorrect/require-next-offset/kiln-firings.ts': {
    changes: { 'for-of-to-index': '-raw-offset' },
    cause: 'An element that is read by its index from a copied list is not known to be a consumed record.',
  },
  'incorrect/require-next-offset/shipment-projector.js': {
    changes: { 'name-argument': '-swallowed' },
    cause: 'An unknown call that is no argument of a logger may be the recovery.',
  },
  'incorrect/require-next-offset/survey-answers.mjs': {
    changes: { 'for-of-to-index': '-raw-offset' },
    cause: 'An element that is read by its index from a copied list is not known to be a consumed record.',
  },
  'incorrect/require-transaction-end/airline-seats.js': {
    changes: { 'move-variables': '-left-open', 'move-helpers': '-left-open' },
    cause: 'The move exports the producer, so other code may end the transaction.',
  },
  'incorrect/require-transaction-end/parcel-lockers.ts': {
    changes: { 'move-variables': '-left-open', 'move-helpers': '-left-open' },
    cause: 'The move exports the producer, so other code may end the transaction.',
  },
  'incorrect/require-transaction-end/water-meters.ts': {
    changes: { 'move-variables': '-left-open', 'move-helpers': '-left-open' },
    cause: 'The move exports the producer, so other code may end the transaction.',
  },
  'incorrect/valid-transaction-call/coat-check.controller.ts': {
    changes: { 'name-promise': '+outside -invalid-call', 'assert-non-null': '+outside -invalid-call' },
    cause:
      'A discarded handle is recognised only in an awaited call that is a statement. Its consequences are reported instead.',
  },
  'incorrect/valid-transaction-call/tailor-orders.ts': {
    changes: {
      'name-promise': '+left-open +outside -invalid-call',
      'assert-non-null': '+left-open +outside -invalid-call',
    },
    cause:
      'A discarded handle is recognised only in an awaited call that is a statement. Its consequences are reported instead.',
  },
  'incorrect/no-commit-after-failed-send/invoice-batch.consumer.ts': {
    changes: { 'unrelated properties': '-unfinished-batch' },
    cause: 'Any mention of `resolveOffset` in the file is taken to resolve the offsets of the batch.',
  },
  'incorrect/valid-transaction-call/tree-inventory.js': {
    changes: { 'extract-handler': '+invalid-call' },
    cause:
      'The path ends at the wrong begin. The extracted handler is entered by itself, and shows a second real mistake.',
  },
  'known-misses/retry-beside-unknown-rxjs-operators.ts': {
    changes: { 'log-and-rethrow': '+left-open' },
    cause: 'Inside of a `try` block, a call that is not awaited is taken to throw.',
  },
  'known-misses/allowed-topics-from-json.js': {
    changes: {
      'move-constants': '+commit-after-failed-send',
      'move-helpers': '+commit-after-failed-send',
      'move-variables': '+commit-after-failed-send',
    },
    cause: 'The report is right. Once two files mention the option, its empty default is unknown.',
  },
  'known-misses/send-requeued-in-list.js': {
    changes: { 'for-of-to-index': '-commit-after-failed-send' },
    cause:
      'A loop with an index over a list that the handler extends is not seen to commit after the failure.',
  },
  'lookalikes/rxjs-command-bus.ts': {
    changes: { 'move-classes': '+floating +swallowed', 'move-helpers': '+floating +swallowed' },
    cause:
      'False reports: the moved files are in no package with dependencies, and there `transaction()`, `send()` and `commit()` count as evidence of Kafka.',
  },
};

/** Why what is reported and what a run shows may differ. */
const WHY = {
  noReason:
    "node-rdkafka's delivery reports do not say why a record was not delivered. The profile has the codes that Confluent's package gives for the same call.",
  noneWaits:
    'Somebody else fills the list of those who wait for the outcome; here it is empty, and nobody is told.',
  givenBack: 'An error that a helper gives back is taken to be told, whatever is done with what it gave.',
  halves:
    'It halves a list until one item is left. A run turns the test of the length round, or keeps the list as long as it was.',
  valid: 'The transaction is left open for an item that lacks a field. Stand-ins have every field.',
  mocked: 'It is a test whose framework is a stand-in, which neither mocks nor waits for what it is given.',
} as const;

/** Programs whose reports and runs differ, by name, and why that is right. */
export const EXCEPTIONS: Readonly<Record<string, string>> = {
  'tests/programs/correct/gift-cards-transaction-nestjs.service.ts':
    "It takes what `unwrap()` of NestJS's client gives for a list. In NestJS 12 it is kafkajs itself, so that nothing of it runs.",
  'examples/enrichment-pipeline/src/mistakes/close-sessions.js': WHY.noReason,
  'tests/programs/teams/ticket-scans.js': WHY.noReason,
  'tests/programs/edge-cases/deferred-promise-resolve-reject-stored.ts': WHY.noneWaits,
  'tests/programs/edge-cases/foreach-reject.ts': WHY.noneWaits,
  'tests/programs/edge-cases/listeners-get-the-error.ts': WHY.noneWaits,
  'tests/programs/textbook/webhook-outbox.js':
    'Who calls the method in the file closes the producer when it fails. A run calls it by itself, too, as nobody in view does.',
  'tests/programs/edge-cases/event-listeners.ts':
    'A timer goes on with the producer that an event has found unusable. Each is a call from outside, and the analysis carries no state from one to the other.',
  'tests/programs/edge-cases/inline-json-stringify-os-loadavg.ts':
    'What is sent is measured anew each time. The stand-in gives the same twice, as if it were sent again.',
  'tests/programs/companies/airmiles-accrual.mjs':
    "The loop's promise is kept in a private field, for who stops it. A run cannot see that somebody waits for it.",
  'tests/programs/habits/scoreboard-result.ts': WHY.givenBack,
  'tests/programs/twins/school.ts':
    'A recursion sends the same record again, by a position that stays. The wrong rule speaks of it: that of a commit without it.',
  'tests/programs/right-ways/bulk-splitter.mjs': WHY.halves,
  'tests/programs/right-functions/classification.js': WHY.halves,
  'tests/programs/mistaken-functions/dispatch.js': WHY.valid,
  'tests/programs/mistaken-functions/exporter.js': WHY.valid,
  'tests/programs/surroundings/fencing.test.ts': WHY.mocked,
  'tests/programs/right-functions/entrypoints.ts': WHY.mocked,
  'tests/programs/edge-cases/surfacing-via-sinks.ts':
    'The error goes to an exported Subject, to which nobody subscribes in a run.',
  'tests/programs/libraries/charity-raffle.ts':
    'The loop ends on a failure that is an imported class, whose stand-in does not know that it is one.',
  'tests/programs/libraries/payroll-lines.ts':
    'A queue goes on with its sends after one has failed. What a library does with the functions that it gets is not followed.',
  'tests/programs/right-ways/bonus-points.js':
    "The dropped promise is reported at its helper's call, which the comparison does not connect with the send in the helper.",
  'tests/programs/surroundings/pharmacy-stock.ts':
    'A run turns round a condition that cannot be false there: on what was made of an error, or on the complement of another.',
  'tests/programs/right-functions/exits.js':
    'A run turns round a condition that cannot be false there: on what was made of an error, or on the complement of another.',
};

/** Mistakes that a run shows and the rules do not report: limits of the analysis. What is reported in these programs has to happen. */
export const MISSED: Readonly<Record<string, string>> = {
  'tests/programs/libraries/image-thumbs.ts':
    'generic-pool tells of an error of its factory by an event alone, to which nobody listens.',
  'tests/programs/twins/auction.ts': 'An error that was kept as a value is overwritten.',
  'tests/programs/twins/bakery.ts':
    'Records that `??=` keeps are taken for others at the next attempt: the commit is reported, not the retry.',
  'tests/programs/twins/cinema.ts': 'The promises that a generator yields are taken to be waited for.',
  'tests/programs/twins/festival.ts':
    'Only one of many results is looked at, or waited for: it stands for all.',
  'tests/programs/mistaken-functions/fulfilment.ts':
    'Only one of many results is looked at, or waited for: it stands for all.',
  'tests/programs/twins/museum.js': 'A bound holds for some errors alone.',
  'tests/programs/mistaken-functions/outbox.ts':
    'A recursion sends the same records again, by a position that stays or in halves.',
  'tests/programs/twins/weather.ts': 'What an AsyncDisposableStack does at its end is not followed.',
};

/** What a run cannot give to a program, so that some of its calls are not made. */
const MISSING = {
  form: 'values of a certain form, which stand-ins have not',
  order: 'calls in an order that a framework knows',
  library: 'a library that is not installed',
  data: 'data that get past a filter or fill a batch',
  stream: 'an observable out of view that emits',
  subclass: "a fake that sees the calls of a subclass's `super`",
  task: 'a caller who runs the task that it gets',
  failure: 'a failure of what cannot fail here',
} as const;

/** Programs of which some calls are not made, and for want of what. What the others show is compared. */
export const NOT_WHOLE: Readonly<Record<string, string>> = {
  'tests/programs/mistakes/scale-tickets.ts': MISSING.failure,
  'tests/programs/right-functions/rdkafka-wrappers.ts': MISSING.subclass,
  'tests/programs/edges/invoice-router.ts': MISSING.form,
  'tests/programs/near-misses/poison-letters.mjs': MISSING.form,
  'tests/programs/near-misses/poison-records.ts': MISSING.form,
  'tests/programs/near-misses/renewed-in-field.js': MISSING.order,
  'tests/programs/mixtures/csv-stream-import.ts': MISSING.library,
  'tests/programs/mixtures/sensor-validation.ts': MISSING.library,
  'tests/programs/workers/nightly-jobs.ts': MISSING.form,
  'tests/programs/edge-cases/beforeeach-let-producer.ts': MISSING.library,
  'tests/programs/edge-cases/jest-tests.test.ts': MISSING.library,
  'tests/programs/ways/g3-12-error-event.ts': MISSING.order,
  'tests/programs/data-flow/gondola-lifts.ts': MISSING.form,
  'tests/programs/edge-cases/crash-var-consumer-consumer.js': MISSING.form,
  'tests/programs/edge-cases/asynclocalstorage.ts': MISSING.order,
  'tests/programs/edge-cases/decorator.ts': MISSING.order,
  'tests/programs/edge-cases/emit-error-process-exit-exitcode.ts': MISSING.order,
  'tests/programs/edge-cases/interceptors-observable-nest.ts': MISSING.order,
  'tests/programs/edge-cases/streams-writable-pipeline.ts': MISSING.order,
  'tests/programs/edge-cases/nested-dlq-fresh-producer-etc.ts': MISSING.form,
  'tests/programs/libraries/orchard-harvest.ts': MISSING.library,
  'tests/programs/libraries/toll-invoices.js': MISSING.library,
  'tests/programs/libraries/stamp-catalogue.ts': MISSING.library,
  'tests/programs/surroundings/auction-bids.ts': MISSING.library,
  'tests/programs/surroundings/ballot-counts.ts': MISSING.library,
  'tests/programs/surroundings/photo-tags.mjs': MISSING.library,
  'tests/programs/shop-floor/read-committed.test.ts': MISSING.library,
  'tests/programs/libraries/flight-status.ts': MISSING.stream,
  'tests/programs/surroundings/river-gauges.ts': MISSING.stream,
  'tests/programs/surroundings/sensor-fusion.ts': MISSING.stream,
  'tests/programs/libraries/tram-delays.ts': MISSING.task,
  'tests/programs/surroundings/apiary-hives.ts': MISSING.task,
  'tests/programs/right-ways/sensor-fusion.mjs': MISSING.order,
  'tests/programs/techniques/kafka-transaction.interceptor.ts': MISSING.order,
  'tests/programs/right-functions/nest-services.ts': MISSING.order,
  'tests/programs/right-functions/rdkafka-callbacks-two.js': MISSING.order,
  'tests/programs/production/import-cli.mjs': MISSING.form,
  'tests/programs/production/ledger-writer.js': MISSING.form,
  'tests/programs/libraries/taxi-rides.service.js': MISSING.order,
  'tests/programs/shop-floor/dock-scanner.ts': MISSING.form,
  'tests/programs/right-functions/confluent-flow.js': MISSING.form,
  'tests/programs/techniques/cave-images.mjs': MISSING.data,
  'tests/programs/techniques/reef-images.mjs': MISSING.data,
  'tests/programs/right-functions/batching.ts': MISSING.data,
  'tests/programs/right-functions/collections.ts': MISSING.data,
  'tests/programs/right-functions/platformatic-streams.ts': MISSING.data,
  'tests/programs/right-functions/platformatic.ts': MISSING.data,
  'tests/programs/mistaken-functions/sessions.ts': MISSING.data,
};

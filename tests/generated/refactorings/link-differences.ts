interface LinkDifference {
  readonly links: readonly string[];
  readonly cause: string;
  /** By program: a kind with + is newly reported, and one with - is lost. */
  readonly programs: Readonly<Record<string, string>>;
}

/** The known limits of the analysis: the links that give other findings than a named import does. */
export const LINK_DIFFERENCES: readonly LinkDifference[] = [
  {
    links: ['a function that imports on demand'],
    cause:
      'Outside a transaction, an async function that leads to no operation is not entered, so the values that it loads are unknown.',
    programs: {
      'incorrect/no-abort-after-commit/typed-collections.ts': '-abort-after-commit',
      'incorrect/no-abortable-handling-around-abort/abort-error-looked-up-in-map.ts': '-abortable-test',
      'incorrect/no-abortable-handling-around-abort/claim-scoring-abort-handling.ts': '-abortable-test',
      'incorrect/no-abortable-handling-around-abort/raced-abort-twice.js': '-abort-loop',
      'incorrect/no-concurrent-transactions/loyalty-config.mjs': '-invalid-producer',
      'incorrect/no-concurrent-transactions/orders-router.js': '-concurrent -defunct-reuse',
      'incorrect/no-dead-error-check/barrel-constants.ts': '-dead-test',
      'incorrect/no-dead-error-check/curling-ends.ts': '-replay',
      'incorrect/no-dead-error-check/refund-desk.ts': '-dead-test',
      'incorrect/no-dead-error-check/seat-upgrades.service.ts': '-dead-test',
      'incorrect/no-dead-error-check/sensor-gateway.ts': '-dead-test -resend',
      'incorrect/no-defunct-producer-reuse/bulk-splitter.mjs': '-defunct-reuse',
      'incorrect/no-defunct-producer-reuse/cached-producer-by-computed-key.js':
        '-defunct-reuse -missing-offsets',
      'incorrect/no-defunct-producer-reuse/depot-registry.ts': '-defunct-reuse',
      'incorrect/no-defunct-producer-reuse/falconry.js': '-defunct-reuse',
      'incorrect/no-defunct-producer-reuse/lottery-pool.ts': '-defunct-reuse',
      'incorrect/no-defunct-producer-reuse/outbox-relay.mjs': '-defunct-reuse',
      'incorrect/no-defunct-producer-reuse/producer-per-partition-map.ts': '-defunct-reuse -missing-offsets',
      'incorrect/no-floating-transaction-call/batcher.ts': '-abort-after-commit',
      'incorrect/no-futile-retry/emission-permits.ts': '-futile-retry',
      'incorrect/no-operation-outside-transaction/fraud-flags.mjs': '-outside',
      'incorrect/no-replay-after-commit/grid-settlement.mjs': '-replay',
      'incorrect/no-replay-after-commit/metro-validations.mjs': '-replay',
      'incorrect/no-transactional-send-retry/coupon-decorator.ts': '-resend',
      'incorrect/no-transactional-send-retry/fog-signals.ts': '-resend',
      'incorrect/no-transactional-send-retry/hotel.ts':
        '-commit-after-failed-send -defunct-reuse -futile-retry -resend -unguarded-abort',
      'incorrect/no-transactional-send-retry/kite-festival.ts': '-resend',
      'incorrect/no-transactional-send-retry/loyalty-points.ts': '-resend',
      'incorrect/no-transactional-send-retry/mail-merge.ts': '-invalid-order',
      'incorrect/no-transactional-send-retry/payslips.ts': '-resend',
      'incorrect/no-transactional-send-retry/subclass-super-produce.js': '-resend',
      'incorrect/require-application-recoverable-path/bluebird-from-callback.js': '-swallowed',
      'incorrect/require-next-offset/insurance-quotes.ts': '-defunct-reuse -raw-offset',
      'incorrect/require-next-offset/port-pilots.ts': '-dead-test',
      'incorrect/valid-transactional-producer/bingo-numbers.ts': '-invalid-producer',
      'incorrect/valid-transactional-producer/sea-charts.mjs': '-invalid-producer',
      'incorrect/no-replay-after-commit/weather-alerts.mjs': '-abortable-test',
      'known-misses/middleware-composed-with-reduce-right.ts': '-outside',
    },
  },
  {
    links: ['a function that imports on demand'],
    cause:
      "False reports: the loader hides that the client is Confluent's, so code that only it allows is reported.",
    programs: {
      'correct/disposal/confluent-state.ts': '+left-open',
      'correct/lifecycle/dirty-flag-rebuild.mjs': '+abort-after-commit',
    },
  },
  {
    links: ['defined properties of exports'],
    cause:
      'A getter that `Object.defineProperty` installs gives an unknown value in place of a number or a string.',
    programs: {
      'incorrect/no-transactional-send-retry/payslips.ts': '-resend',
      'incorrect/valid-transaction-call/bird-sightings.ts': '-invalid-call',
    },
  },
  {
    links: ['a CommonJS barrel', 'a function that imports on demand', 'an ES barrel of CommonJS'],
    cause: "A caller's exit ends an open transaction only if each importer calls the function by its name.",
    programs: {
      'known-misses/cache-filled-after-an-await.js': '+left-open',
      'known-misses/offset-resolved-before-a-pause.js': '+left-open',
      'known-misses/dead-letter-without-offset.js': '+left-open',
      'known-misses/offsets-on-one-branch-only.js': '+left-open',
    },
  },
  {
    links: ['a function that imports on demand'],
    cause: 'The report is right. The defaults are unknown here, and the other links judge them as written.',
    programs: {
      'known-misses/retry-test-off-by-default.js': '+resend',
    },
  },
];

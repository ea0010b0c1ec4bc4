/**
 * The known limits of the analysis: where a change alters the findings, by program and change. A kind with + is newly reported, and one
 * with - is lost.
 */
export const DIFFERENCES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'correct/collections/listeners-get-the-error.ts': {
    rename: '+swallowed',
  },
  'correct/unknown-code/hooks.ts': {
    'move-helpers': '+swallowed',
  },
  'incorrect/no-transactional-send-retry/mail-merge.ts': {
    'move-helpers': '+swallowed',
  },
  'incorrect/no-unguarded-abort/ski-lifts.js': {
    'move-helpers': '-unguarded-abort',
  },
  'incorrect/require-application-recoverable-path/notification-dispatch.js': {
    'name-receiver': '-swallowed',
  },
  'incorrect/require-application-recoverable-path/waste-pickups.js': {
    'move-helpers': '-swallowed',
  },
  'incorrect/require-transaction-end/water-meters.ts': {
    'move-variables': '-left-open',
    'move-helpers': '-left-open',
  },
};

/*
 * Rule: valid-transactional-producer
 *
 * Reports a producer that begins transactions but was created without a stable transactional id, or without
 * the settings that transactions need.
 *
 * Reported:
 *   await kafka.producer({ ...settings, transactionalId: `orders-${Math.random()}` }).transaction();
 * Accepted:
 *   await kafka.producer({ ...settings, transactionalId: `orders-${process.env.POD_NAME}` }).transaction();
 */
import { profileOf, profiles } from '../../../clients/index.js';
import type { Site } from '../../domain/sites.js';
import type { State } from '../../domain/state.js';
import type { Value } from '../../domain/values.js';
import type { Interpreter } from '../../engine/interpreter.js';
import { differsPerProcess } from '../../engine/calls/skipped-results.js';
import { isArgument } from '../../engine/entry-points/invoke.js';
import type { Location } from '../../ir/instructions.js';
import type { Creation } from '../../kafka/events.js';
import { firstSetting, settingIn, type Setting } from '../../kafka/settings-reader.js';
import { durationOf, LONGEST_TRANSACTION } from '../../models/events.js';
import { hasTestName } from '../../project/test-files.js';
import type { Check } from '../check.js';
import { isExportedOrReturned } from '../queries/exits.js';
import type { DetailOf } from '../finding-kind.js';

interface Problem {
  readonly detail: DetailOf<'invalid-producer'>;
  readonly at: Location | undefined;
  readonly quoted?: Readonly<Record<string, string>>;
}

interface SettingsReview {
  readonly hasId: boolean;
  readonly problems: readonly Problem[];
}

function longTimeouts(
  interpreter: Interpreter,
  { client, state, settings, topicSettings = settings, at }: Creation,
): Problem[] {
  const limits = profileOf(client).transactional.timeoutKeys?.map((key) =>
    firstSetting(interpreter, state, settings, key),
  );
  const given = limits?.find((setting) => setting !== 'absent');
  if (!limits || given === 'unknown') return [];
  const limit = given ? durationOf(given.value) : LONGEST_TRANSACTION;
  return ['message.timeout.ms', 'delivery.timeout.ms'].flatMap((setting) => {
    const timeout = firstSetting(interpreter, state, topicSettings, [setting]);
    return typeof timeout === 'object' && durationOf(timeout.value) > limit
      ? { detail: 'long-timeout', at: timeout.written ?? at, quoted: { setting, limit: String(limit) } }
      : [];
  });
}

function verdictOf(interpreter: Interpreter, creation: Creation): SettingsReview {
  const { client, state, settings, path, at } = creation;
  const {
    idKeys,
    refusedIdKeys = [],
    required,
    toReuseId = {},
    randomByDefault,
  } = profileOf(client).transactional;
  const read = (key: readonly string[]): Setting =>
    firstSetting(interpreter, state, settings, [...path, ...key]);
  const ids = idKeys.map(read);
  const isAbsent = ids.every((id) => id === 'absent');
  const unset = Object.entries(toReuseId).filter(([key]) => read([key]) === 'absent');
  const forReuse = unset.map(([key, value]) => `${key}: ${value}`);
  const missing = required.filter(
    (setting) => setting.whenAbsent === 'fault' && read(setting.path) === 'absent',
  );
  const wrong = required.flatMap((setting) => {
    const given = read(setting.path);
    const isWrong =
      typeof given === 'object' && given.value.kind === 'constant' && given.value.value !== setting.value;
    return isWrong ? { ...setting, written: given.written } : [];
  });
  // These are not reported until the producer has an id, so the report about the id lists them.
  const further = [...missing, ...wrong]
    .map(({ path: key, value }) => `${key.join('.')}: ${String(value)}`)
    .concat(forReuse)
    .join(', ');
  const strayKeys = isAbsent ? profiles.flatMap(({ transactional }) => transactional.idKeys) : [];
  for (const key of [...refusedIdKeys, ...strayKeys]) {
    const stray = settings[0] && settingIn(interpreter, state, settings[0], [...path, ...key]);
    if (typeof stray !== 'object') continue;
    const quoted = { setting: key.join('.'), key: idKeys[0]?.join('.') ?? '', further };
    return { hasId: true, problems: [{ detail: 'misplaced-id', at: stray.written ?? at, quoted }] };
  }
  if (isAbsent) {
    const detail = randomByDefault ? 'random-by-default' : 'no-id';
    return { hasId: false, problems: [{ detail, at, quoted: { further } }] };
  }
  const problems = ids.flatMap((id): Problem[] =>
    typeof id === 'object' && differsPerProcess(interpreter, state, id.value)
      ? [{ detail: 'random-id', at: id.written ?? at, quoted: { further: forReuse.join(', ') } }]
      : [],
  );
  // The settings for reusing an id are not needed with a random id, which has never been used before.
  if (forReuse.length > 0 && problems.length === 0) {
    problems.push({ detail: 'fenced-on-restart', at, quoted: { settings: forReuse.join(', ') } });
  }
  for (const { path: key, value, written } of wrong) {
    problems.push({
      detail: 'setting',
      at: written ?? at,
      quoted: { setting: key.join('.'), value: String(value) },
    });
  }
  const last = missing.at(-1);
  // The message shows `setting: value`. To list several, all but the last value go into `setting`, such as
  // `a: 1, b`.
  const setting = missing
    .map((one) => (one === last ? one.path.join('.') : `${one.path.join('.')}: ${String(one.value)}`))
    .join(', ');
  if (last) problems.push({ detail: 'setting', at, quoted: { setting, value: String(last.value) } });
  problems.push(...longTimeouts(interpreter, creation));
  return { hasId: ids.some((id) => typeof id === 'object'), problems };
}

/**
 * Whether a setting that transactions need cannot be read, as in `new Producer({ ...options })` with unknown
 * options.
 */
export function hasUnknownSettings(
  interpreter: Interpreter,
  { client, state, settings, path }: Creation,
): boolean {
  const { idKeys, required, toReuseId = {} } = profileOf(client).transactional;
  const keys = [
    ...idKeys,
    ...required.map((setting) => setting.path),
    ...Object.keys(toReuseId).map((key) => [key]),
  ];
  return keys.some((key) => firstSetting(interpreter, state, settings, [...path, ...key]) === 'unknown');
}

export const invalidProducer: Check = ({ interpreter, report }) => {
  /** The verdict of each path on which a producer is made. */
  const made = new Map<Value, { creation: Creation; facts: State['facts']; verdicts: SettingsReview[] }>();
  const begins = new Map<Value, Site>();
  const stored = new Set<Value>();
  /**
   * The producers whose init or begin call may be given the options for reusing an id, so that their settings
   * need not have them.
   */
  const initialisedWithOptions = new Set<Value>();
  /** Whether a test chooses between a producer and one with an id, and a path may have only the latter. */
  const isOfOtherMode = (producer: Value, { facts }: State, site: Site): boolean => {
    const { facts: own = [], verdicts = [] } = made.get(producer) ?? {};
    const others = [...made.values()].flatMap((other) => (other.verdicts[0]?.hasId ? other.facts : []));
    const mode = own.find(({ term, holds }) =>
      others.some((one) => one.term === term && one.holds !== holds),
    );
    const tests = facts.filter(({ term }) => !isArgument(term, site));
    const isOwnMode = tests.some(({ term, holds }) => term === mode?.term && holds === mode.holds);
    return mode !== undefined && !verdicts[0]?.hasId && tests.length > 0 && !isOwnMode;
  };
  return {
    created(creation) {
      const entry = made.get(creation.created) ?? { creation, facts: creation.state.facts, verdicts: [] };
      entry.verdicts.push(verdictOf(interpreter, creation));
      made.set(creation.created, entry);
    },
    called({ method, client, producer, invocation: { site, state, args } }) {
      const [options] = args;
      if (
        (method.operation === 'begin' || method.operation === 'init') &&
        options &&
        options.kind !== 'closure' &&
        Object.keys(profileOf(client).transactional.toReuseId ?? {}).some(
          (key) => settingIn(interpreter, state, options, [key]) !== 'absent',
        )
      ) {
        initialisedWithOptions.add(producer);
      }
      const isStart =
        method.operation === 'begin' ||
        (method.operation === 'init' && profileOf(client).behaviour.initialisedBy === 'init');
      if (!isStart || begins.has(producer)) return;
      if (!isOfOtherMode(producer, state, site)) begins.set(producer, site);
    },
    retained(state, value) {
      for (const part of [value, ...(state.get(value)?.fields.values() ?? [])]) stored.add(part);
    },
    finish() {
      // One class may wrap a transactional producer in one instance and a non-transactional one in another,
      // so its begin proves nothing about either.
      const isSharedBegin = (producer: Value, { at }: Site): boolean =>
        [...begins].some(
          ([other, site]) =>
            made.get(other)?.creation.site.at !== made.get(producer)?.creation.site.at &&
            site.at === at &&
            site.chain.length === 1,
        );
      // `producers.get(partition).transaction()` may get any producer that another function has stored.
      const isLookedUp = [...begins.keys()].some((producer) => !made.has(producer));
      for (const [
        producer,
        {
          creation: { client, site },
          verdicts,
        },
      ] of made) {
        const begin = begins.get(producer);
        // A producer that has a transactional id and is exported or returned is meant for transactions, even
        // if they begin in another file.
        const isProvided =
          site.at.file === interpreter.project.linted.file &&
          ((isLookedUp && stored.has(producer)) || isExportedOrReturned(interpreter, producer));
        const withId = verdicts.filter(({ hasId }) => hasId);
        const relevant =
          withId.length > 0 ? withId : begin && !isSharedBegin(producer, begin) ? verdicts : [];
        for (const { detail, at, quoted = {} } of begin || isProvided ? (relevant[0]?.problems ?? []) : []) {
          // In a test file, a new id for each run is intended.
          if (detail === 'random-id' && hasTestName(site.at.file)) continue;
          if (detail === 'fenced-on-restart' && initialisedWithOptions.has(producer)) continue;
          if (!relevant.every(({ problems }) => problems.some((other) => other.detail === detail))) continue;
          const isRemote =
            at &&
            at.file !== interpreter.project.linted.file &&
            site.at.file !== interpreter.project.linted.file;
          report({
            kind: 'invalid-producer',
            detail,
            site: (isRemote && begin ? begin : site).beside(at),
            client,
            operation: 'create',
            call: site,
            related: begin,
            quoted,
          });
        }
      }
    },
  };
};

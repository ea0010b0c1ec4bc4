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
import { isUnidentified } from '../../../clients/derived-facts.ts';
import { profileOf, profiles } from '../../../clients/index.ts';
import type { Site } from '../../domain/sites.ts';
import { includesFact, type State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { differsPerProcess } from '../../engine/calls/skipped-results.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import type { Location } from '../../ir/instructions.ts';
import type { ClientCall, Creation } from '../../kafka/events.ts';
import { firstSetting, settingIn, type Setting } from '../../kafka/settings-reader.ts';
import { durationOf, LONGEST_TRANSACTION } from '../../domain/durations.ts';
import { hasTestName } from '../../project/test-files.ts';
import type { Check } from '../check.ts';
import { isExportedOrReturned } from '../queries/exits.ts';
import type { DetailOf } from '../finding-kind.ts';

interface Problem {
  readonly detail: DetailOf<'invalid-producer'>;
  readonly at: Location | undefined;
  readonly quoted?: Readonly<Record<string, string>>;
}

interface SettingsReview {
  readonly hasId: boolean;
  readonly problems: readonly Problem[];
}

/** A producer, with a review of its settings for each path on which it is created. */
interface CreatedProducer {
  readonly creation: Creation;
  /** The facts of the first of those paths. */
  readonly facts: State['facts'];
  readonly reviews: SettingsReview[];
}

/** The delivery timeouts that exceed the transaction's timeout. */
function longTimeouts(
  interpreter: Interpreter,
  { client, state, settings, topicSettings = settings, at }: Creation,
): Problem[] {
  const limits = profileOf(client).transactional.timeoutKeys?.map((key) =>
    firstSetting(interpreter, state, settings, key),
  );
  const given = limits?.find((setting) => setting !== 'absent');
  if (!limits || given === 'unknown') return []; // the client has no such limit, or it cannot be read
  const limit = given ? durationOf(given.value) : LONGEST_TRANSACTION;

  const problems: Problem[] = [];
  for (const setting of ['message.timeout.ms', 'delivery.timeout.ms']) {
    const timeout = firstSetting(interpreter, state, topicSettings, [setting]);
    if (typeof timeout === 'object' && durationOf(timeout.value) > limit) {
      problems.push({
        detail: 'long-timeout',
        at: timeout.written ?? at,
        quoted: { setting, limit: String(limit) },
      });
    }
  }
  return problems;
}

/** Finds an id under a key that this client refuses or, if `isAbsent`, under the key of another client. */
function misplacedId(
  interpreter: Interpreter,
  { client, state, settings, path, at }: Creation,
  isAbsent: boolean,
  furtherSettings: string,
): Problem | undefined {
  const { idKeys, refusedIdKeys = [] } = profileOf(client).transactional;
  const keysOfAllClients = isAbsent ? profiles.flatMap(({ transactional }) => transactional.idKeys) : [];
  for (const key of [...refusedIdKeys, ...keysOfAllClients]) {
    const stray = settings[0] && settingIn(interpreter, state, settings[0], [...path, ...key]);
    if (typeof stray !== 'object') continue;
    const quoted = { setting: key.join('.'), key: idKeys[0]?.join('.') ?? '', further: furtherSettings };
    return { detail: 'misplaced-id', at: stray.written ?? at, quoted };
  }
  return undefined;
}

const spellSetting = ({ path, value }: { path: readonly string[]; value: unknown }): string =>
  `${path.join('.')}: ${String(value)}`;

function reviewSettings(interpreter: Interpreter, creation: Creation): SettingsReview {
  const { client, state, settings, path, at } = creation;
  const { idKeys, required, toReuseId = {}, randomByDefault } = profileOf(client).transactional;
  const read = (key: readonly string[]): Setting =>
    firstSetting(interpreter, state, settings, [...path, ...key]);

  const ids = idKeys.map(read);
  const isAbsent = ids.every((id) => id === 'absent');
  const unset = Object.entries(toReuseId).filter(([key]) => read([key]) === 'absent');
  const neededForReuse = unset.map(([key, value]) => `${key}: ${value}`);
  const faulty = required.flatMap((setting) => {
    const given = read(setting.path);
    if (given === 'absent') return setting.whenAbsent === 'fault' ? { ...setting, written: at } : [];
    const isWrong =
      typeof given === 'object' && given.value.kind === 'constant' && given.value.value !== setting.value;
    return isWrong ? { ...setting, written: given.written } : [];
  });

  // These are not reported until the producer has an id, so the report about the id lists them.
  const furtherSettings = faulty.map(spellSetting).concat(neededForReuse).join(', ');
  const misplaced = misplacedId(interpreter, creation, isAbsent, furtherSettings);
  if (misplaced) return { hasId: true, problems: [misplaced] };
  if (isAbsent) {
    const detail = randomByDefault ? 'random-by-default' : 'no-id';
    return { hasId: false, problems: [{ detail, at, quoted: { further: furtherSettings } }] };
  }

  const problems: Problem[] = [];
  for (const id of ids) {
    if (typeof id !== 'object' || !differsPerProcess(interpreter, state, id.value)) continue;
    problems.push({
      detail: 'random-id',
      at: id.written ?? at,
      quoted: { further: neededForReuse.join(', ') },
    });
  }
  // The settings for reusing an id are not needed with a random id, which has never been used before.
  if (neededForReuse.length > 0 && problems.length === 0) {
    problems.push({ detail: 'fenced-on-restart', at, quoted: { settings: neededForReuse.join(', ') } });
  }
  for (const { path: key, value, written } of faulty) {
    problems.push({
      detail: 'setting',
      at: written ?? at,
      quoted: { setting: key.join('.'), value: String(value) },
    });
  }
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

/** Whether an init or a begin may be given the options for reusing an id. */
function mayGetReuseOptions(interpreter: Interpreter, { client, invocation }: ClientCall): boolean {
  const [options] = invocation.args;
  if (!options || options.kind === 'closure') return false;
  return Object.keys(profileOf(client).transactional.toReuseId ?? {}).some(
    (key) => settingIn(interpreter, invocation.state, options, [key]) !== 'absent',
  );
}

export const invalidProducer: Check = ({ interpreter, report }) => {
  const createdProducers = new Map<Value, CreatedProducer>();
  /** The first call that starts transactions on each producer. */
  const begins = new Map<Value, Site>();
  /** The values that are put in a collection or a field. */
  const stored = new Set<Value>();
  /**
   * The producers whose init or begin call may be given the options for reusing an id, so that their settings
   * need not have them.
   */
  const initialisedWithOptions = new Set<Value>();
  const isInLintedFile = ({ file }: Location): boolean => file === interpreter.project.linted.file;

  /**
   * Whether a path may never have this producer, because a test chooses between it and one with an id:
   * `isTransactional ? kafka.producer({ transactionalId }) : kafka.producer()`.
   */
  function isOfOtherMode(producer: Value, { facts }: State, site: Site): boolean {
    const { facts: factsAtCreation = [], reviews = [] } = createdProducers.get(producer) ?? {};
    if (reviews[0]?.hasId) return false;
    const factsWithId = [...createdProducers.values()].flatMap((other) =>
      other.reviews[0]?.hasId ? other.facts : [],
    );
    // The test, such as `isTransactional`, that had one result here and the other for a producer with an id.
    const mode = factsAtCreation.find(({ term, holds }) =>
      factsWithId.some((fact) => fact.term === term && fact.holds !== holds),
    );
    if (!mode) return false;

    // A test before the begin may select the other mode, unless it is known to select this one.
    const tests = facts.filter(({ term }) => !isArgument(term, site));
    return tests.length > 0 && !includesFact(tests, mode);
  }

  /**
   * Whether an entry point's begin also runs on a producer that is created elsewhere. One class may wrap a
   * transactional producer in one instance and a plain one in another, so that begin proves nothing.
   */
  const isSharedBegin = (producer: Value, { at }: Site): boolean =>
    [...begins].some(
      ([other, site]) =>
        createdProducers.get(other)?.creation.site.at !== createdProducers.get(producer)?.creation.site.at &&
        site.at === at &&
        site.chain.length === 1,
    );

  /** Whether code that was not seen may get a producer of this file, and begin its transactions. */
  function isProvided(producer: Value, creation: Site): boolean {
    if (!isInLintedFile(creation.at)) return false;
    // `producers.get(partition).transaction()` may get any producer that another function has stored.
    const mayBeLookedUp =
      stored.has(producer) && [...begins.keys()].some((begun) => !createdProducers.has(begun));
    return mayBeLookedUp || isExportedOrReturned(interpreter, producer);
  }

  /** The reviews of the paths on which a producer is meant for transactions. */
  function transactionalReviewsOf(producer: Value, { creation, reviews }: CreatedProducer): SettingsReview[] {
    const begin = begins.get(producer);
    const withId = reviews.filter(({ hasId }) => hasId);
    // A producer with an id is meant for transactions, even if they begin in another file.
    if (withId.length > 0) return begin || isProvided(producer, creation.site) ? withId : [];
    return begin && !isSharedBegin(producer, begin) ? reviews : [];
  }

  function reportProblems(producer: Value, created: CreatedProducer): void {
    const { client, site } = created.creation;
    const begin = begins.get(producer);
    const reviews = transactionalReviewsOf(producer, created);
    for (const { detail, at, quoted = {} } of reviews[0]?.problems ?? []) {
      // A wrapper may add settings or have other names for them, but it cannot make a random id stable.
      if (detail !== 'random-id' && isUnidentified(client)) continue;
      // In a test file, a new id for each run is intended.
      if (detail === 'random-id' && hasTestName(site.at.file)) continue;
      if (detail === 'fenced-on-restart' && initialisedWithOptions.has(producer)) continue;
      const isOnEveryPath = reviews.every(({ problems }) =>
        problems.some((other) => other.detail === detail),
      );
      if (!isOnEveryPath) continue;

      // If the settings and the creation are both in other files, the report goes to the begin.
      const isRemote = at && !isInLintedFile(at) && !isInLintedFile(site.at);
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

  return {
    created(creation) {
      const entry = createdProducers.get(creation.created) ?? {
        creation,
        facts: creation.state.facts,
        reviews: [],
      };
      entry.reviews.push(reviewSettings(interpreter, creation));
      createdProducers.set(creation.created, entry);
    },
    called(call) {
      const { method, client, producer, invocation } = call;
      if (method.operation !== 'begin' && method.operation !== 'init') return;
      if (mayGetReuseOptions(interpreter, call)) initialisedWithOptions.add(producer);

      // An init shows transactions only if it is `initTransactions()`, and not a plain `connect()`.
      const isStart = method.operation === 'begin' || profileOf(client).behaviour.initialisedBy === 'init';
      if (!isStart || begins.has(producer)) return;
      if (!isOfOtherMode(producer, invocation.state, invocation.site)) begins.set(producer, invocation.site);
    },
    retained(state, value) {
      for (const part of [value, ...(state.get(value)?.fields.values() ?? [])]) stored.add(part);
    },
    finish() {
      for (const [producer, created] of createdProducers) reportProblems(producer, created);
    },
  };
};

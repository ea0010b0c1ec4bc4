/* Holds a change to the promise of its tier, by comparing two runs of each scenario. */
import { oncePer } from '../../../../../src/support/memoize.ts';
import type { Service } from './grammar.ts';
import { play, type Answer, type Result } from './play.ts';
import { scenariosFor, type Scenario } from './scenarios.ts';

export type Tier = 'autofix' | 'complete' | 'partial';

interface Runs {
  readonly scenario: Scenario;
  readonly before: Result;
  readonly after: Result;
}

export interface Breach extends Runs {
  readonly harm: Harm;
}

const copies = ({ records }: Result, id: string): number => records.filter((one) => one.includes(id)).length;
const answersTo = ({ answers }: Result, id: string): Answer[] => answers.filter((one) => one.id === id);

/** The inputs that only the original has committed. */
const dropped = ({ before, after }: Runs): Answer[] =>
  after.answers.filter(
    ({ id }) => copies(before, id) > 0 && copies(after, id) === 0 && !after.parked.includes(id),
  );

/** Whether the original loses an input that it has acknowledged, and the changed service commits it once. */
const savesRecord = ({ before, after }: Runs): boolean =>
  before.answers.some(
    ({ id, told }) => told === 'success' && copies(before, id) === 0 && copies(after, id) === 1,
  );

/** Tests the two answers to each struck input that the changed service has answered but not committed. */
const someFailure = ({ before, after }: Runs, test: (was: Answer, is: Answer) => boolean): boolean =>
  after.answers.some(
    (is) =>
      is.isStruck &&
      is.told !== 'nothing' &&
      copies(after, is.id) === 0 &&
      answersTo(before, is.id).some((was) => test(was, is)),
  );

const HARMS = {
  'changes the records': ({ scenario, before, after }) =>
    scenario.steps.every((step) => Object.keys(step).length === 0) &&
    before.records.join() !== after.records.join(),
  'doubles a record': ({ before, after }) =>
    after.answers.some(
      ({ id }) => copies(after, id) > Math.max(copies(before, id), answersTo(after, id).length),
    ),
  'loses a record': (runs) => dropped(runs).some(({ told }) => told === 'success'),
  'fails a valid call': (runs) => dropped(runs).some(({ told, isStruck }) => told === 'failure' && !isStruck),
  'stops without a failure of the producer': ({ scenario, before, after }) =>
    !scenario.producerFails && before.stops === 0 && after.stops > 0,
  'fences the successor to which it gave way': ({ before, after }) =>
    before.successor === 'running' && before.connections === 0 && after.successor === 'fenced',
  'stays connected after the shutdown': ({ scenario, before, after }) =>
    scenario.steps.at(-1)?.event === 'shutdown' && after.connections > before.connections,
  'skips the fallback': ({ before, after }) =>
    before.parked.some((id) => !after.parked.includes(id) && copies(after, id) === 0),
  'hides a failure': (runs) =>
    someFailure(runs, (was, is) => was.told === 'failure' && is.told === 'success'),
  // A false 200, or a 500 that hid the cause, may become another status.
  'loses a response': (runs) =>
    someFailure(
      runs,
      (was, is) => was.status !== is.status && (was.status === 413 || is.status === undefined),
    ),
  // An abort's error hides the one that caused the abort.
  'replaces the error': (runs) =>
    someFailure(
      runs,
      ({ errors: [was] = [] }, { errors }) =>
        was !== undefined && was !== 'abort' && errors?.includes(was) === false,
    ),
} satisfies Record<string, (runs: Runs) => boolean>;

export type Harm = keyof typeof HARMS;

/** What the service's own reconnect or requeue can do when it runs for more errors. */
const RISKS_OF_RECOVERY: readonly Harm[] = [
  'doubles a record',
  'loses a record',
  'fails a valid call',
  'loses a response',
  'stays connected after the shutdown',
  'fences the successor to which it gave way',
];

/** What a new rejection can do to a caller in another file. */
const RISKS_TO_CALLERS: readonly Harm[] = ['fails a valid call', 'loses a response', 'skips the fallback'];

async function isAllowed(breach: Breach, original: Service, changed: Service, tier: Tier): Promise<boolean> {
  const { harm, scenario, before, after } = breach;
  // If code in sight depends on the error, that shows as another harm.
  if (harm === 'replaces the error') return tier !== 'autofix';
  if (tier !== 'partial') return false;
  if (
    harm === 'loses a record' &&
    scenario.producerFails &&
    dropped(breach).every(({ told, isLogged }) => told !== 'success' || isLogged)
  ) {
    return true;
  }
  // A consumer that swallowed the error of a rebalance now exits, and its restart gets the record again.
  if (harm === 'stops without a failure of the producer' && savesRecord(breach)) return true;
  if (after.recoveries > before.recoveries && RISKS_OF_RECOVERY.includes(harm)) return true;
  const hasFault = scenario.steps.some(({ faults, event }) => faults ?? event === 'successor starts');
  if (original.files['main.js'] === changed.files['main.js'] && hasFault && RISKS_TO_CALLERS.includes(harm)) {
    return true;
  }
  // It may leave a failed producer to unknown callers.
  return hasFault && !HARMS[harm]({ ...breach, after: await play(changed, scenario, true) });
}

const resultsOf = oncePer<Service, [], Map<Scenario, Result>>(() => new Map());

async function resultOf(service: Service, scenario: Scenario): Promise<Result> {
  const result = resultsOf(service).get(scenario) ?? (await play(service, scenario));
  resultsOf(service).set(scenario, result);
  return result;
}

export async function breachesOf(original: Service, changed: Service, tier: Tier): Promise<Breach[]> {
  const breaches: Breach[] = [];
  for (const scenario of scenariosFor(original.entry)) {
    const runs = {
      scenario,
      before: await resultOf(original, scenario),
      after: await resultOf(changed, scenario),
    };
    for (const harm of Object.keys(HARMS) as Harm[]) {
      if (HARMS[harm](runs) && !(await isAllowed({ harm, ...runs }, original, changed, tier))) {
        breaches.push({ harm, ...runs });
      }
    }
  }
  return breaches;
}

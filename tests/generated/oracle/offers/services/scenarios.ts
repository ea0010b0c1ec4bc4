/* What happens to a service. Each step is a call, or a record for a consumer. */
import type { Entry } from './grammar.ts';

export type Operation = 'begin' | 'send' | 'sendOffsets' | 'commit' | 'abort';

/** `unreachable` and `response lost` outlast the client's own retries. `too large` also strikes a resend. */
export type Fault = 'unreachable' | 'response lost' | 'too large' | 'rebalance';

export interface Step {
  readonly input?: 'null' | 'missing property' | 'no value';
  readonly faults?: Readonly<Partial<Record<Operation, Fault>>>;
  /** A shutdown and a second call arrive once the transaction has begun. */
  readonly event?:
    'look-up fails' | 'outage' | 'successor starts' | 'shutdown' | 'second call' | 'two at once';
}

export interface Scenario {
  readonly name: string;
  readonly steps: readonly Step[];
  /** Whether the producer fails or refuses a call, which a service may answer by stopping. */
  readonly producerFails: boolean;
  readonly only?: 'consumers' | 'publishers';
}

const amid = (step: Step): Step[] => [{}, step, {}, {}];
const PAIR: Step = { event: 'two at once' };

// prettier-ignore
const SCENARIOS: readonly Scenario[] = [
  { name: 'nothing fails', steps: [{}, {}], producerFails: false },
  { name: 'an input is null', steps: amid({ input: 'null' }), producerFails: false },
  { name: 'an input lacks a property', steps: amid({ input: 'missing property' }), producerFails: false, only: 'publishers' },
  { name: 'the first look-up fails', steps: [{ event: 'look-up fails' }, {}], producerFails: false },
  { name: 'the group rebalances', steps: amid({ faults: { sendOffsets: 'rebalance' } }), producerFails: false, only: 'consumers' },
  { name: 'a record has no value', steps: amid({ input: 'no value' }), producerFails: true, only: 'publishers' },
  { name: 'a send does not arrive', steps: amid({ faults: { send: 'unreachable' } }), producerFails: true },
  { name: 'the response to a send is lost', steps: amid({ faults: { send: 'response lost' } }), producerFails: true },
  { name: 'the response to a commit is lost', steps: amid({ faults: { commit: 'response lost' } }), producerFails: true },
  { name: 'a send and its abort fail', steps: amid({ faults: { send: 'too large', abort: 'response lost' } }), producerFails: true },
  { name: 'an input is null during an outage', steps: amid({ input: 'null', event: 'outage' }), producerFails: true, only: 'publishers' },
  { name: 'a successor fences the service', steps: amid({ event: 'successor starts' }), producerFails: true },
  { name: 'a call arrives during another', steps: [{}, { event: 'second call' }, {}], producerFails: true, only: 'publishers' },
  { name: 'calls come in pairs after a null input', steps: [{}, { input: 'null' }, PAIR, PAIR], producerFails: true, only: 'publishers' },
  { name: 'the service shuts down during a call', steps: [{}, { event: 'shutdown' }], producerFails: true, only: 'publishers' },
];

export const scenariosFor = (entry: Entry): Scenario[] =>
  SCENARIOS.filter(({ only }) => only !== (entry === 'consumer' ? 'publishers' : 'consumers'));

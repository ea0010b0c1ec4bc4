/* Runs a service through a scenario, under a supervisor that restarts it unless it has a successor. */
import { onceByKey } from '../../../../../src/support/memoize.ts';
import type { BackEnd } from '../../../../harness/oracle/back-end.ts';
import { REAL } from '../../../../harness/oracle/fakes/error-of.ts';
import { isReadAgain } from '../../../../harness/oracle/fakes/kafkajs.ts';
import { plainProgram, type Program } from '../../../../harness/oracle/program.ts';
import { run } from '../../../../harness/oracle/run.ts';
import { RECOVERY, type Service } from './grammar.ts';
import type { Scenario, Step } from './scenarios.ts';
import { REBALANCE_IN_PROGRESS, World } from './world.ts';

/** What the sender of one input is told. */
export interface Answer {
  /** It is part of the record's value. */
  readonly id: string;
  /** Whether a fault or bad input is aimed at it. */
  readonly isStruck: boolean;
  /** `nothing`: the process has ended first, or the consumer has not got past the input. */
  told: 'success' | 'failure' | 'nothing';
  /** The error and its causes, each as the operation that failed or else as its class. */
  errors?: string[];
  status?: number;
  /** Whether an error was logged while it was under way. */
  isLogged?: boolean;
}

export interface Result {
  readonly records: readonly string[];
  readonly answers: readonly Answer[];
  /** The inputs that went to the service's fallback. */
  readonly parked: readonly string[];
  /** How often the process or its consumer has stopped. */
  readonly stops: number;
  readonly recoveries: number;
  readonly connections: number;
  readonly successor: World['successor'];
}

type Exports = Partial<
  Record<
    'start' | 'stop' | 'publish' | 'publishAll' | 'add' | 'flush' | 'consume',
    (...args: unknown[]) => Promise<unknown>
  >
>;

const STARTS = 4;
const DELIVERIES = 3;
const NO_CLIENTS: BackEnd = { name: 'none', time: 'virtual', open: () => ({ moduleOf: () => undefined }) };
const compiled = onceByKey((text: string) => plainProgram('service.js', text));

const isStruck = ({ input, faults, event }: Step): boolean =>
  Boolean(input ?? faults) || (event !== undefined && event !== 'second call' && event !== 'two at once');

function argumentsOf(id: string, { input }: Step): unknown[] {
  const order = {
    id,
    topic: 'orders',
    backoff: 5,
    ...(input !== 'missing property' && { customer: { id: 'c' } }),
  };
  return [input === 'no value' ? undefined : id, input === 'null' ? null : order];
}

class Play {
  readonly #world = new World();
  readonly #answers: Answer[] = [];
  readonly #parked: string[] = [];
  readonly #counts = { stops: 0, recoveries: 0 };
  /** The first step that has not begun. */
  #next = 0;
  #hasExited = (): boolean => false;

  private readonly service: Service;
  private readonly steps: readonly Step[];
  private readonly exitsOnRejection: boolean;

  constructor(service: Service, steps: readonly Step[], exitsOnRejection: boolean) {
    this.service = service;
    this.steps = steps;
    this.exitsOnRejection = exitsOnRejection;
  }

  async result(): Promise<Result> {
    const world = this.#world;
    const isConsumer = this.service.entry === 'consumer';
    if (isConsumer) for (const [index, step] of this.steps.entries()) this.#expect(`<${index}>`, step);
    while (!(await this.#runProcess())) {
      world.connected.clear();
      const isOver = world.successor !== 'none' || (!isConsumer && this.#next === this.steps.length);
      if (++this.#counts.stops === STARTS || isOver) break;
    }
    const { records, successor, connected } = world;
    return {
      records,
      answers: this.#answers,
      parked: this.#parked,
      ...this.#counts,
      connections: connected.size,
      successor,
    };
  }

  /** Resolves to whether the process has got through the remaining steps. */
  async #runProcess(): Promise<boolean> {
    this.#world.enter({});
    const { entries, unhandled } = await run(this.#program(), NO_CLIENTS, {
      driver: {
        drive: (exports: Exports, running) => {
          this.#hasExited = () => running.recorder.isOver;
          running.call('service', async () => {
            await exports.start?.();
            await (exports.consume?.() ?? this.#publishAll(exports));
          });
        },
      },
    });
    return unhandled.length === 0 && entries.every(({ outcome }) => outcome === 'returned');
  }

  #program(): Program {
    const world = this.#world;
    const client = {
      producer: () => world.producer(() => this.#hasExited()),
      consumer: () => this.#consumer(),
    };
    const packages: Record<string, object> = {
      kafkajs: {
        ...REAL.kafkajs,
        Kafka: function Kafka() {
          return client;
        },
      },
      application: {
        isTrial: () => false,
        park: (id: unknown) => this.#parked.push(String(id)),
        lookUp: () => (world.isLookUpDown ? Promise.reject(new Error('Busy')) : Promise.resolve('k')),
      },
    };
    const console = {
      error: () => {
        const pending = this.#answers.filter(({ told }) => told === 'nothing');
        for (const answer of this.service.entry === 'consumer' ? pending.slice(0, 1) : pending) {
          answer.isLogged = true;
        }
      },
      info: (text: unknown) => {
        if (text === RECOVERY) this.#counts.recoveries++;
      },
    };
    const programOf = (file: string): Program =>
      compiled(this.service.files[file] ?? `throw new Error('No ${file}');`);
    return {
      ...programOf('main.js'),
      instantiate({ process }) {
        Reflect.set(process as object, 'env', {});
        const load = (file: string) => programOf(file).instantiate({ require, process, console });
        const require = (name: string): object => packages[name] ?? load(`${name.slice(2)}.js`).exports;
        return load('main.js');
      },
    };
  }

  #expect(id: string, step: Step): Answer {
    const answer: Answer = { id, isStruck: isStruck(step), told: 'nothing' };
    this.#answers.push(answer);
    return answer;
  }

  /** The first answer counts. */
  #tell(answer: Answer, news: Partial<Answer>): void {
    if (answer.told === 'nothing' && !this.#hasExited()) Object.assign(answer, news);
  }

  #namesOf(error: unknown): string[] {
    if (!(error instanceof Error)) return [];
    const origin = this.#world.origins.get(error);
    const causes: unknown[] = error instanceof AggregateError ? error.errors : [error.cause];
    return origin ? [origin] : [error.constructor.name, ...causes.flatMap((cause) => this.#namesOf(cause))];
  }

  async #publishAll(exports: Exports): Promise<void> {
    for (const step of this.steps.slice(this.#next)) {
      if (this.#hasExited()) return;
      const [index, earlier] = [this.#next++, this.#answers.length];
      const publish = (name = `${index}`) => this.#publish(exports, name, step);
      this.#world.enter(step);
      if (step.event === 'shutdown') this.#world.interruption = exports.stop;
      if (step.event === 'second call') this.#world.interruption = () => publish(`${index}b`);
      await Promise.all(step.event === 'two at once' ? [publish(), publish()] : [publish()]);
      if (this.exitsOnRejection && this.#answers.slice(earlier).some(({ errors }) => errors)) {
        throw new Error('The caller ends the process');
      }
      this.#world.enter({});
      // A queue gets another turn, for what was put back.
      if (step.event !== 'shutdown') await exports.flush?.().catch(() => undefined);
    }
  }

  async #publish({ publish, publishAll, add, flush }: Exports, name: string, step: Step): Promise<void> {
    const answer = this.#expect(`<${name}>`, step);
    const input = argumentsOf(answer.id, step);
    // A batch has a valid order after the step's own.
    const follower = publishAll && this.#expect(`<${name}+>`, {});
    const answers = follower ? [answer, follower] : [answer];
    const fail = (one: Answer, error: unknown): void => {
      this.#tell(one, { told: 'failure', errors: this.#namesOf(error) });
    };
    const status = (code: number): void => {
      this.#tell(answer, { told: code === 200 ? 'success' : 'failure', status: code });
    };
    try {
      if (follower) {
        const failures = (await publishAll([input, argumentsOf(follower.id, {})])) as {
          id: unknown;
          error: unknown;
        }[];
        for (const { id, error } of failures) fail(id === follower.id ? follower : answer, error);
      } else {
        void add?.(...input);
        await (flush?.() ?? publish?.(...input, { status }));
      }
      for (const one of answers) this.#tell(one, { told: 'success' });
    } catch (error) {
      for (const one of answers) fail(one, error);
    }
  }

  /**
   * The inputs arrive after the first start. `run` resolves at their end, and rejects if the consumer stops
   * or makes no progress.
   */
  #consumer(): object {
    let reset = 0;
    return {
      subscribe: ({ fromBeginning = false }) => {
        if (!fromBeginning && this.#counts.stops > 0) reset = this.steps.length;
      },
      run: async ({ eachMessage }: { eachMessage: (payload: object) => Promise<void> }) => {
        const start = this.#world.offset ?? reset;
        for (const [offset, answer] of this.#answers.entries()) {
          if (offset >= start) await this.#deliver(eachMessage, offset, answer.id);
          this.#tell(answer, { told: 'success' });
        }
      },
    };
  }

  async #deliver(eachMessage: (payload: object) => Promise<void>, offset: number, id: string): Promise<void> {
    const step = this.steps[offset] ?? {};
    const message = { offset: String(offset), value: step.input ? null : Buffer.from(id) };
    for (let delivery = 1; !this.#hasExited(); delivery++) {
      this.#world.enter(offset < this.#next ? {} : step);
      this.#next = Math.max(this.#next, offset + 1);
      try {
        await eachMessage({ topic: 'input', partition: 0, message });
        return;
      } catch (error) {
        // kafkajs rejoins the group after these, and goes on from the committed offset.
        const { name, code } = error as { name: string; code?: number };
        const rejoins = name === 'KafkaJSNumberOfRetriesExceeded' || code === REBALANCE_IN_PROGRESS;
        if (rejoins && (this.#world.offset ?? 0) > offset) return;
        if (delivery === DELIVERIES || !(rejoins || isReadAgain(error))) throw error;
      }
    }
  }
}

/** @param exitsOnRejection - Whether the service's unknown callers end the process when a call rejects. */
export const play = (service: Service, { steps }: Scenario, exitsOnRejection = false): Promise<Result> =>
  new Play(service, steps, exitsOnRejection).result();

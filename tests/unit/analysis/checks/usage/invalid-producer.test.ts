import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.js';

const withModes = (post: string): string => `${KAFKAJS}
export class Outbox {
  constructor(isAtomic) { this.isAtomic = isAtomic; }
  async open() {
    if (this.isAtomic) this.producer = make();
    else this.producer = kafka.producer(); ${HERE}
    await this.producer.connect();
  }
  async post(messages) { ${post} }
  async #transact(messages) { ${transaction(undefined, 'this.producer')} }
}`;

const IN_ITS_MODE = 'if (this.isAtomic) await this.#transact(messages);';

const stored = (store: string, lookUp: string) => (id: string) => `${KAFKAJS}
const byKey = new Map(), byName = {};
export async function assign(key) {
  const producer = kafka.producer({ transactionalId: ${id}, idempotent: true, maxInFlightRequests: 1 }); ${HERE}
  await producer.connect();
  ${store}
}
export async function probe() {
  await kafka.producer({ transactionalId: String(Math.random()) }).connect();
}
export async function save(key, messages) { ${transaction(undefined, lookUp)} }`;

const IDS = ["'t' + key + Math.random()", "'t' + key"] as const;

itTellsApart('valid-transactional-producer', [
  twins('a begin in both modes', withModes, 'if (messages) await this.#transact(messages);', IN_ITS_MODE),
  twins('a begin in the wrong mode', withModes, IN_ITS_MODE.replace('(this', '(!this'), IN_ITS_MODE),
  twins('a random id in a map', stored('byKey.set(key, producer);', 'byKey.get(key)'), ...IDS),
  twins('a random id in an entry', stored('byName[key] = { producer };', 'byName[key].producer'), ...IDS),
]);

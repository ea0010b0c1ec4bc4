import { MultipleErrors, Producer, stringSerializers } from '@platformatic/kafka';

export interface Offer {
  applicant: string;
  rate: number;
  validUntil: string;
}

const FENCED = ['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'];

const isFenced = (err: unknown): boolean =>
  err instanceof Error &&
  MultipleErrors.isMultipleErrors(err) &&
  FENCED.some((apiId) => (err as MultipleErrors).findBy('apiId', apiId) !== null);

export class OfferDesk {
  #producer: Producer<string, string, string, string>;

  constructor(private readonly branch: string, private readonly brokers: string[]) {
    this.#producer = this.#create();
  }

  #create() {
    return new Producer({
      clientId: 'offer-desk',
      bootstrapBrokers: this.brokers,
      serializers: stringSerializers,
      idempotent: true,
      producerId: -1n, producerEpoch: -1, transactionalId: `offer-desk-${this.branch}`,
    });
  }

  async #replace(): Promise<void> {
    const old = this.#producer;
    this.#producer = this.#create();
    await old.transaction?.cancel();
    await old.close(true);
  }

  async publish(offers: Offer[]): Promise<void> {
    const tx = await this.#producer.beginTransaction();
    try {
      await tx.send({
        messages: offers.map((offer) => ({
          topic: 'mortgages.offers',
          key: offer.applicant,
          value: JSON.stringify(offer),
        })),
      });
    } catch (err) {
      if (isFenced(err)) {
        await this.#replace();
      } else {
        await tx.abort().catch(() => this.#replace());
      }
      throw err;
    }
    try {
      await tx.commit();
    } catch (err) {
      await this.#replace();
      throw err;
    }
  }
}

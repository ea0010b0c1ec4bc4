import { Service } from 'typedi';
import groupBy from 'lodash/groupBy';
import type { Message, Producer } from 'kafkajs';
import { KafkaProvider } from './kafka/provider';
import type { Bid } from './bid';

@Service()
export class AuctionBids {
  private producer!: Producer;

  constructor(private readonly provider: KafkaProvider) {}

  async init(): Promise<void> {
    this.producer = await this.provider.transactional('auction-bids');
  }

  async place(bids: Bid[]): Promise<void> {
    const byTopic = new Map<string, Message[]>(
      Object.entries(groupBy(bids, (bid) => `auctions.${bid.house}`)).map(([topic, list]) => [
        topic,
        list.map((bid) => ({ key: bid.lot, value: JSON.stringify(bid) })),
      ]),
    );

    const tx = await this.producer.transaction();
    try {
      byTopic.forEach(async (messages, topic) => {
        await tx.send({ topic, messages });
      });
    } catch (error) {
      await tx.abort().catch((abortError: unknown) => console.error('bids: abort', abortError));
      throw error;
    }
    await tx.commit();
  }
}

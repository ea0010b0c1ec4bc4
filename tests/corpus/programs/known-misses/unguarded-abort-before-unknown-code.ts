import { Kafka, type Producer } from 'kafkajs';

export interface Digest {
  readonly tenant: string;
  readonly user: string;
  readonly html: string;
}

export interface DigestJobOptions {
  readonly kafka: Kafka;
  /** Puts the digests of a tenant, and what they failed with, aside for another run. */
  readonly putAside: (tenant: string, batch: Digest[], cause: unknown) => Promise<void>;
}

export function createDigestJob({ kafka, putAside }: DigestJobOptions) {
  const producer: Producer = kafka.producer({
    transactionalId: 'tenant-digests',
    idempotent: true,
    maxInFlightRequests: 1,
  });

  async function run(digests: Digest[]): Promise<number> {
    const byTenant = Map.groupBy(digests, (digest) => digest.tenant);
    let published = 0;

    await producer.connect();
    try {
      for (const [tenant, batch] of byTenant) {
        const tx = await producer.transaction();
        try {
          await tx.send({
            topic: `digests.${tenant}`,
            messages: batch.map(({ user, html }) => ({ key: user, value: html })),
          });
        } catch (cause) {
          await tx.abort();
          await putAside(tenant, batch, cause);
          continue;
        }
        await tx.commit();
        published += batch.length;
      }
      return published;
    } finally {
      await producer.disconnect().catch((err) => console.warn('disconnect failed', err));
    }
  }

  return { run };
}

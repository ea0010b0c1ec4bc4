// The policy of docs/fixes.md on a real broker: each change that the plugin offers for a case, before and
// after, under each fault. `npm run test:broker` runs the autofixes for its clients (under half of the
// faults, unless PROVE=all), and `--extra-clients` everything else.

import { describe, expect, it } from 'vitest';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';
import type { TestClient } from './clients/client.ts';
import { CLIENTS, clientsOf, IS_EXTRA, STANDARD_CLIENTS } from './clients/index.ts';
import { IN_TURN_CASES, RETRY_ON_KEPT_PRODUCER } from './fix-cases.ts';
import { OFFERS, offersFor, programOf, type Offer } from './fix-offers.ts';
import { damageUnder } from './harness/damage.ts';
import { ALL_FAULTS, FAILED_ABORT, FAULTS } from './harness/faults.ts';
import { isPipeline } from './harness/program.ts';

const clientsFor = ({ kind }: Offer): readonly TestClient[] =>
  kind === 'autofix' ? CLIENTS : IS_EXTRA ? [...STANDARD_CLIENTS, ...CLIENTS] : [];

/** In the sample, successive offers take turns with the faults. */
const faultsFor = ({ before, kind }: Offer, turn: number) =>
  [...ALL_FAULTS, ...(kind === 'abortOnce' ? [FAILED_ABORT] : [])]
    .filter(({ needsOffsets }) => isPipeline(before) || !needsOffsets)
    .filter((_, index) => IS_EXHAUSTIVE || IS_EXTRA || (index + turn) % 4 === 0);

const RUNS = OFFERS.filter((offer) => clientsFor(offer).length > 0).flatMap((offer, turn) =>
  clientsFor(offer)
    .filter(({ profile }) => profile === offer.profile)
    .flatMap((client) =>
      faultsFor(offer, turn).map(
        (fault) =>
          [
            `${offer.rule}, ${offer.name}, ${offer.kind}: ${client.name}, ${fault.name}`,
            offer,
            client,
            fault,
          ] as const,
      ),
    ),
);

// A stall of the machine adds a time-out to the injected fault; a harmful change fails every attempt.
describe.concurrent('on a real broker', { retry: 2 }, () => {
  it.for(CLIENTS.filter(({ profile }) => profile === 'kafkajs'))(
    '$name loses a record once a retry is removed and the producer is kept, so that change is not offered',
    async (client) => {
      const { withRetry, withoutRetry } = RETRY_ON_KEPT_PRODUCER;
      const damages = [withRetry.code, withoutRetry].map((code) =>
        damageUnder(client, programOf(code), FAULTS.produceLost),
      );

      expect(await Promise.all(damages)).toEqual([[], ['loses']]);
      expect(offersFor(withRetry)).toEqual([]);
    },
  );

  it.for(IN_TURN_CASES.flatMap((one) => clientsOf(one.profile).map((client) => ({ ...one, client }))))(
    '$name becomes sends in turn, which lose nothing',
    async (one) => {
      const damages = offersFor(one).map(({ after }) => damageUnder(one.client, after, FAULTS.produceLost));

      expect(await Promise.all(damages)).toEqual([[]]);
    },
  );

  it.each(RUNS)('%s', async (_, { kind, before, after }, client, fault) => {
    const [was, is] = await Promise.all([
      damageUnder(client, before, fault),
      damageUnder(client, after, fault),
    ]);

    // An autofix adds no kind of damage. A suggestion recovers wherever the original did.
    if (kind === 'autofix' || was.length === 0) {
      expect(is.filter((damage) => !was.includes(damage))).toEqual([]);
    } else {
      expect(is.includes('stuck') && !was.includes('stuck')).toBe(false);
    }
  });
});

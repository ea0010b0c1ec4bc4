// The policy of docs/fixes.md on a real broker: each change that the plugin offers for a case, before and
// after, under each fault. `npm run test:broker` runs the autofixes for its clients (under half of the
// faults, unless PROVE=all), and `test:broker:extra` everything else.

import { describe, expect, it } from 'vitest';
import { rules } from '../../src/rules/index.js';
import { messagesOf } from '../harness/lint.js';
import { IS_EXHAUSTIVE } from '../harness/thoroughness.js';
import type { TestClient } from './clients/client.js';
import { CLIENTS, clientsOf, IS_EXTRA, STANDARD_CLIENTS } from './clients/index.js';
import {
  AUTOFIX_CASES,
  FIX_CASES,
  IN_TURN_CASES,
  LISTED_CASES,
  RETRY_ON_KEPT_PRODUCER,
  UNSUPPORTED_CASES,
  WITHHELD_CASES,
  type FixCase,
} from './fix-cases.js';
import { damageUnder } from './harness/damage.js';
import { ALL_FAULTS, FAULTS } from './harness/faults.js';
import { isPipeline, type Program } from './harness/program.js';

interface Offer {
  /** `autofix`, or the message id of a suggestion. */
  readonly kind: string;
  readonly before: Program;
  readonly after: Program;
}

const programOf = (code: string): Program => ({ language: 'js', code });

function offersFor({ rule, code, withCaller = (text) => text }: FixCase): Offer[] {
  return messagesOf(code, 'service.js')
    .filter(({ ruleId }) => ruleId === `kafka-transactions/${rule}`)
    .flatMap(({ fix, suggestions = [] }) => [...(fix ? [{ fix, messageId: 'autofix' }] : []), ...suggestions])
    .map(({ fix: { range, text }, messageId = '' }) => ({
      kind: messageId,
      before: programOf(withCaller(code)),
      after: programOf(withCaller(code.slice(0, range[0]) + text + code.slice(range[1]))),
    }));
}

const OFFERS = [...FIX_CASES, ...LISTED_CASES].flatMap((one) =>
  offersFor(one).map((offer) => ({ ...one, ...offer })),
);

const clientsFor = ({ kind }: Offer): readonly TestClient[] =>
  kind === 'autofix' ? CLIENTS : IS_EXTRA ? [...STANDARD_CLIENTS, ...CLIENTS] : [];

/** In the sample, successive offers take turns with the faults. */
const faultsFor = ({ before }: Offer, turn: number) =>
  ALL_FAULTS.filter(({ needsOffsets }) => isPipeline(before) || !needsOffsets).filter(
    (_, index) => IS_EXHAUSTIVE || IS_EXTRA || (index + turn) % 2 === 0,
  );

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

describe('the cases', () => {
  it.for(FIX_CASES)('get an offer: $rule, $name', (one) => {
    expect(OFFERS.filter(({ code }) => code === one.code)).not.toEqual([]);
  });

  it.for(AUTOFIX_CASES)('get an autofix: $profile, $name', (one) => {
    expect(offersFor(one).map(({ kind }) => kind)).toContain('autofix');
  });

  it.for([...WITHHELD_CASES, ...UNSUPPORTED_CASES])('get no offer: $rule, $name', (one) => {
    expect(offersFor(one)).toEqual([]);
  });

  it.each([...new Set(FIX_CASES.map(({ rule }) => rule))])('cover every suggestion of %s', (rule) => {
    const { messages } = rules[rule as keyof typeof rules].meta;
    // Only the description of a fix ends with its conditions.
    const suggestions = Object.entries<string>(messages).filter(([, text]) => text.endsWith('{{remaining}}'));
    const kinds = OFFERS.filter((offer) => offer.rule === rule).map(({ kind }) => kind);

    expect(kinds).toEqual(expect.arrayContaining(suggestions.map(([id]) => id)));
  });
});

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

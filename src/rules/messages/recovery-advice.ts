/* Chooses the remedy for a broken producer, so that every rule asks for the same one. */
import type { Finding } from '../../analysis/result.js';
import {
  advice,
  adviceText,
  capitalised,
  CONSUMER_REMEDY,
  EXIT,
  PER_CALL_PRODUCER_REMEDY,
  remediesOf,
  SHARED_PRODUCER_REMEDY,
  type Advice,
} from './remedies.js';

/**
 * Follows any advice to exit outside a consumer. A consumer commits its position with its records; other
 * programs cannot tell after a restart whether their last commit has succeeded.
 */
export const RESTART_RISK = '(a restart may send a committed record again)';

export const servesConsumer = ({ isInConsumer, startsConsumer }: Finding): boolean =>
  isInConsumer || startsConsumer;

/** With the publisher's queue alone, each tick of a timer would queue the same unsent rows again. */
export const forTimer = (text: string): string => text.replace('the publisher recipe', 'the outbox recipe');

/** For the remedy that follows advice to retry some errors. */
export const forOtherErrors = (part: Advice): Advice => ({
  text: adviceText(part).replace(/(?<=[Aa]fter any )error/, 'other error'),
  remedies: remediesOf(part),
});

/** The whole remedy for the situation of a finding, as a clause. */
export function remedyFor(finding: Finding): Advice {
  const { producerOwner, hasProducerPerCall, timerOverlap } = finding;
  if (servesConsumer(finding)) return CONSUMER_REMEDY;
  if (producerOwner !== undefined) {
    return advice`${EXIT} after any error ${RESTART_RISK}, unless '${producerOwner}' can replace its producer`;
  }
  if (hasProducerPerCall) return PER_CALL_PRODUCER_REMEDY;
  if (timerOverlap !== 'ticks') return SHARED_PRODUCER_REMEDY;
  return { text: forTimer(adviceText(SHARED_PRODUCER_REMEDY)), remedies: remediesOf(SHARED_PRODUCER_REMEDY) };
}

/** An exit after a bad record would recur at each restart, and a failed send is no bad record. */
const CATCH_BAD_RECORDS = 'catch bad records in a `try` with no send';

/** The whole remedy for a consumer, in one or two sentences. */
export const consumerAdvice = ({ catchesBadRecords }: Finding): Advice =>
  catchesBadRecords
    ? advice`${capitalised(CATCH_BAD_RECORDS)}. ${capitalised(CONSUMER_REMEDY)}.`
    : advice`${capitalised(CONSUMER_REMEDY)}.`;

/**
 * The whole remedy, as a sentence.
 *
 * @param andThen - A further step, such as "rethrow". It is left out if the remedy ends the process.
 */
export function recoveryAdvice(finding: Finding, andThen?: string): Advice {
  if (servesConsumer(finding)) return consumerAdvice(finding);
  const further = andThen && finding.producerOwner === undefined ? `, and ${andThen}` : '';
  return advice`${capitalised(remedyFor(finding))}${further}.`;
}

/** A first step, and then the whole remedy, unless the code has that already. */
export function withRecovery(finding: Finding, step: Advice): Advice {
  if (finding.recoversOnThrow && !servesConsumer(finding)) return advice`${step}.`;
  const andCatch = finding.catchesBadRecords ? `, and ${CATCH_BAD_RECORDS}` : '';
  return advice`${step}${andCatch}. ${capitalised(remedyFor(finding))}.`;
}

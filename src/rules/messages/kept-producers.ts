/* What `no-unrecovered-producer` and the notes of `check` say of a producer that is kept. */
import type { KeptProducer } from '../../analysis/results/notes/kept-producers.ts';
import { relativePath } from '../../support/relative-path.ts';
import type { Wording } from './diagnostics.ts';
import { recoveryAfterAbort } from './recovery-advice.ts';
import type { Advice } from './remedies.ts';

const PROBLEM = '{{danger}}, and no recovery was found{{reaction}}.';

export const KEPT_PRODUCER_MESSAGES = {
  kept: { problem: PROBLEM, help: '{{recovery}} If a consumer calls this, always exit.' },
  unfollowed: {
    problem: '{{danger}}, and the callers that may recover were not followed.',
    help: '{{recovery}} If a consumer calls this, always exit. If a function of yours recovers, list it in the setting `surface`.',
  },
  inConsumer: { problem: PROBLEM, help: '{{recovery}}' },
  inTimer: { problem: PROBLEM, help: '{{recovery}}' },
} as const satisfies Record<string, Wording>;

export function messageIdOf(kept: KeptProducer): keyof typeof KEPT_PRODUCER_MESSAGES {
  if (kept.calledBy === 'consumer') return 'inConsumer';
  if (kept.calledBy === 'timer') return 'inTimer';
  return kept.hasUnfollowedCallers && !kept.reaction ? 'unfollowed' : 'kept';
}

function dangerOf({ operation, name, isAborted }: KeptProducer): string {
  const producer = name === undefined ? 'the producer' : `\`${name}\``;
  return isAborted
    ? `After an abort, ${producer} can lose the next record that it sends`
    : `A failed ${operation} can leave ${producer} unusable`;
}

function reactionText({ reaction }: KeptProducer, folder: string | undefined): string {
  if (!reaction) return '';
  const { code, path, line } = reaction;
  const file = path !== undefined && folder !== undefined ? relativePath(path, folder) : reaction.file;
  return `, unless \`${code}\` (${file === undefined ? 'line ' : `${file}:`}${line}) leads to one`;
}

const TIMER_OVERLAPS = {
  consumer: undefined,
  timer: 'ticks',
  'timer-and-others': 'other-callers',
  others: undefined,
} as const;

function recoveryOf(kept: KeptProducer): Advice {
  const isInConsumer = kept.calledBy === 'consumer';
  return recoveryAfterAbort({
    ...kept,
    timerOverlap: TIMER_OVERLAPS[kept.calledBy],
    isInConsumer,
    // The consumer's handler may be in another file, so it is not known which errors it catches.
    catchesBadRecords: isInConsumer,
    isInJob: false,
    hasRunner: false,
    startsConsumer: false,
    hasProducerPerCall: false,
    producerOwner: undefined,
  });
}

/** @param folder - Other files are named relative to it. By default, that is the linted file's folder. */
export const placeholdersOf = (kept: KeptProducer, folder?: string): Record<string, Advice> => ({
  danger: dangerOf(kept),
  reaction: reactionText(kept, folder),
  recovery: recoveryOf(kept),
});

/* What `no-unrecovered-producer` and the notes of `check` say of a producer that is kept. */
import type { KeptProducer } from '../../analysis/results/notes/kept-producers.js';
import type { Wording } from './diagnostics.js';

const UNRECOVERED = 'A failed commit can leave {{producer}} unusable, and no recovery was found.';

export const KEPT_PRODUCER_MESSAGES = {
  rethrow: {
    problem: UNRECOVERED,
    help: 'Recreate the producer after a failed begin, send, commit or abort, unless every caller then exits. If a consumer calls this, exit instead.',
  },
  inConsumer: {
    problem: UNRECOVERED,
    help: 'Make sure that the process exits with a failure, so that a restart continues from the committed offsets.',
  },
  status: {
    problem:
      'This handler returns the same status for every error, and keeps a producer that may be unusable. No caller was found that recovers because of that status.',
    help: 'Recreate the producer or exit, here or in the caller, and do not resend after a failed commit.',
  },
} as const satisfies Record<string, Wording>;

export const messageIdOf = ({ cause, isInConsumer }: KeptProducer): keyof typeof KEPT_PRODUCER_MESSAGES =>
  cause === 'status' ? cause : isInConsumer ? 'inConsumer' : 'rethrow';

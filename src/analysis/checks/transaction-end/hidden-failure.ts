/*
 * Rule: require-transaction-end
 *
 * Reports a handler that drops the error of a send or a commit, and leaves the transaction unfinished. Its
 * function then returns as if it had committed, so the caller cannot know that it has to end the transaction.
 * Nothing is reported if the failure returns another value than a success does, or sets a flag.
 * This check covers the errors that leave the producer usable, and swallowed.ts covers the others.
 *
 * Reported, with Confluent's client:
 *   await producer.transaction();
 *   await producer.commit().catch((error) =>
 *     error.code === ABORTABLE ? console.warn(error) : process.exit(1),
 *   );
 * Accepted:
 *   await producer.transaction();
 *   await producer.commit().catch((error) =>
 *     error.code === ABORTABLE ? producer.abort() : process.exit(1),
 *   );
 */
import { SKIPPED_RECOVERY } from '../../../taxonomy/index.ts';
import { has, Status, STORED, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import type { Session } from '../../domain/sessions.ts';
import { entrySiteOf } from '../../domain/sites.ts';
import { overlap, without } from '../../domain/variants.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import type { Exit } from '../../engine/interpreter.ts';
import { inDoubtVariants, variantsOfMistake } from '../../kafka/errors/effects.ts';
import { certainOrigins, reportError, type Check } from '../check.ts';
import { silenceReasonAt, type SilenceReason } from '../silence-reason.ts';
import { outliving } from '../queries/exits.ts';
import { isUnrecovered } from '../recovery/fates/fate.ts';
import { unendedSession } from './unended-transactions.ts';

/** Identifies an entry point together with the value that it returns. */
const resultKeyOf = ({ site, value }: Exit): string => `${entrySiteOf(site).id} ${value.id}`;

/** Whether a path has committed or aborted a transaction that it has not begun. */
const endsEarlierTransaction = ({ begin, end }: Session): boolean => end !== undefined && !begin;

export const hiddenFailure: Check = (context) => {
  const { interpreter, fates, records } = context;
  /** What the entry points return after a commit, as keys from `resultKeyOf`. */
  const successes = new Set<string>();
  /** Whether some call ends the transaction that an earlier call has left, before it begins its own. */
  let cleansUpLater = false;

  /** Why the code may be right: it may recover, signal the failure, or pass the error on in another path. */
  const silenceReasonOf = (error: ErrorRecord, origin: ErrorOrigin): SilenceReason | undefined =>
    fates.silenceReasonOf(error, origin, isUnrecovered) ??
    fates.failureSignalOf(origin, error) ??
    (fates.isHandledOnSomePath(origin) ? silenceReasonAt(origin.handler, 'other-path') : undefined);

  const judge = (exit: Exit, error: ErrorRecord): void => {
    const { table } = error;
    const session = unendedSession(exit.state, error);
    // Judge only a failed send or commit, whose transaction this path has begun and certainly not ended.
    if (!table || table.operation === 'abort' || !session?.begin || session.doubt) return;
    if (!has(error, Status.Caught) || has(error, STORED | Status.Returned)) return;
    // The transaction is returned or stored in a field, where other code can see that it has not ended.
    if (outliving(interpreter, exit).has(session.handle)) return;
    // The unknown code in `withProducer((producer) => …)` may close the producer afterwards.
    if (exit.entry.kind === 'callback' && isArgument(error.producer, exit.site)) return;

    const result = resultKeyOf(exit);
    // These are the errors after which the producer is usable, and the transaction must still be ended.
    const survivable = without(table.raised, table.beforeSend | variantsOfMistake(table, SKIPPED_RECOVERY));
    for (const origin of certainOrigins(error, survivable)) {
      const isInDoubt = table.operation === 'commit' && overlap(origin.mask, inDoubtVariants(table));
      const isLikeSuccess = (): boolean => successes.has(result) && fates.returnsLikeSuccess(error, origin);
      const isHarmless = (): boolean =>
        cleansUpLater || !isLikeSuccess() || records.fateOf(error, origin, exit).fate === 'passed-on';
      reportError(context, origin, {
        kind: 'left-open',
        detail: isInDoubt ? 'hidden-doubt' : 'hidden-failure',
        site: origin.handler ?? origin.site,
        offender: session.begin,
        unless: () => silenceReasonOf(error, origin) ?? isHarmless(),
      });
    }
  };

  return {
    operation({ state, operation }) {
      cleansUpLater ||= operation === 'begin' && state.sessions.some(endsEarlierTransaction);
    },
    exit(exit) {
      const { errors } = exit.state;
      if (exit.kind !== 'return' || behaviourOf(exit.entry).passesErrorsOn) return;

      if (errors.length === 0 && exit.state.hasCommitted) successes.add(resultKeyOf(exit));
      for (const error of errors) judge(exit, error);
    },
  };
};

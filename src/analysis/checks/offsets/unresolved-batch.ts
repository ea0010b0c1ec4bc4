/*
 * Rule: require-matching-offsets
 *
 * With `eachBatchAutoResolve: false`, only `resolveOffset` moves the consumer on. Without it, the consumer
 * fetches the same batch for ever, whatever offsets the transaction commits.
 *
 * Silent if the program mentions `resolveOffset` or `seek`, or if unknown code gets the handler's argument.
 *
 * Reported, in eachBatch with that setting:
 *   await tx.sendOffsets(offsetsAt(String(BigInt(batch.lastOffset()) + 1n)));
 *   await tx.commit();
 * Accepted:
 *   await tx.sendOffsets(offsetsAt(String(BigInt(batch.lastOffset()) + 1n)));
 *   await tx.commit();
 *   payload.resolveOffset(batch.lastOffset());
 */
import type { Site } from '../../domain/sites.ts';
import { shapeOf, type Value } from '../../domain/values.ts';
import { isBatchPayload } from '../../kafka/consumers/batches.ts';
import { settingIn } from '../../kafka/settings-reader.ts';
import { about, type Check } from '../check.ts';

export const unresolvedBatch: Check = ({ interpreter, report }) => {
  const { project, values } = interpreter;
  /** For each `eachBatch` that must resolve its offsets, the place of the setting that says so. */
  const settings = new Map<Value | undefined, Site>();
  let isPayloadEscaped = false;
  let isResolved = false;

  const isMentioned = (name: string): boolean =>
    project.filesOfProcessMentioning(name).some((file) => project.load(file)?.main.names.has(name));
  const mayMoveOn = (): boolean =>
    isResolved || isPayloadEscaped || ['resolveOffset', 'seek'].some(isMentioned);

  return {
    called({
      method,
      invocation: {
        state,
        site,
        args: [options],
      },
    }) {
      isResolved ||= method.role === 'resolve-offset';
      const handler = method.handlers && options && state.get(options)?.fields.get('eachBatch');
      if (!handler) return;
      const setting = settingIn(interpreter, state, options, ['eachBatchAutoResolve']);
      if (typeof setting !== 'object' || setting.value !== values.constant(false)) return;
      settings.set(interpreter.force(state, handler), site.beside(setting.written));
    },
    escaped(_state, escaping) {
      if (settings.size > 0) isPayloadEscaped ||= [...escaping].map(shapeOf).some(isBatchPayload);
    },
    operation(event) {
      const site = settings.get(interpreter.entry?.callee);
      if (!site || event.operation !== 'sendOffsets' || event.state.errors.length > 0) return;
      report({
        ...about(event),
        kind: 'unfinished-batch',
        detail: 'never-resolved',
        site,
        unless: mayMoveOn,
      });
    },
  };
};

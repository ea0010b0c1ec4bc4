/* Tells a response that only confirms a command, such as `{ ok: true }`, from one that has content. */
import { fieldNameOf, ownersOf, type Value } from '../../domain/values.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import { looksLikeOutcomeField, looksLikeReferenceField } from '../../name-guesses/responses.ts';

/** The fields of a request that the client has sent. A middleware may have loaded any other. */
const SENT_FIELDS: ReadonlySet<string | undefined> = new Set(['params', 'query', 'body']);

/** Whether a value is made of constants and of what the client has sent. */
function isEcho(value: Value): boolean {
  if (value.kind !== 'term') return value.kind === 'constant';
  if (value.op === 'data' || value.op === 'template' || value.op === '+') return value.args.every(isEcho);
  return ownersOf(value).some((owner) => SENT_FIELDS.has(fieldNameOf(owner)) && isArgument(owner));
}

/** Whether the body of a response only confirms a request, as `'Done'` and `{ ok: true, requestId }` do. */
export function onlyConfirms(body: Value): boolean {
  if (body.kind !== 'term' || body.op !== 'data') return isEcho(body);
  const keys = body.name.split(',');
  const isReference = (index: number): boolean => looksLikeReferenceField(keys[index] ?? '');
  // Without an outcome, `{ id: req.user.id }` and `{ enabled: true }` are content.
  return keys.some(looksLikeOutcomeField)
    ? body.args.every((field, index) => isEcho(field) || isReference(index))
    : body.args.every((field, index) => isEcho(field) && isReference(index));
}

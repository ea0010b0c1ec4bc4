/* Recognises the records and the response of a command that is all in its path: `POST /orders/:id/cancel`. */
import { fieldNameOf, ownersOf, partsOf, type Value } from '../../domain/values.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import { looksLikeOutcomeField, looksLikeReferenceField } from '../../name-guesses/responses.ts';

const isPath = (value: Value): boolean => fieldNameOf(value) === 'params' && isArgument(value);

/** Whether the value of a record has a parameter of a request's path. */
export const hasPathData = (value: Value): boolean => partsOf(value).some(isPath);

/** Whether a value is made of constants and of a request's path. */
function hasOnlyPathData(value: Value): boolean {
  if (value.kind !== 'term') return value.kind === 'constant';
  const isLiteral = value.op === 'data' || value.op === 'template' || value.op === '+';
  return isLiteral ? value.args.every(hasOnlyPathData) : ownersOf(value).some(isPath);
}

/** Whether the body of a response only confirms a request, as `'Done'` and `{ ok: true, requestId }` do. */
export function onlyConfirms(body: Value): boolean {
  if (body.kind !== 'term' || body.op !== 'data') return hasOnlyPathData(body);
  const keys = body.name.split(',');
  return (
    (body.args.length === 0 || keys.some(looksLikeOutcomeField)) &&
    body.args.every((field, index) => hasOnlyPathData(field) || looksLikeReferenceField(keys[index] ?? ''))
  );
}

/*
 * Tells whether the linted file creates a producer, and so can replace it. The answer changes only the advice
 * of a finding: code that closes a producer which it was given leaves the owner with a closed one.
 */
import { oncePer } from '../../../support/memoize.js';
import { userSite } from '../../checks/queries/places.js';
import type { Site } from '../../domain/sites.js';
import { ownersOf, untyped, type Value } from '../../domain/values.js';
import type { IrModule } from '../../ir/instructions.js';
import { calleeNameOf, instructionsOf } from '../../ir/uses.js';
import { looksLikeProducerCreation } from '../../name-guesses/clients.js';
import type { Run } from '../runs/run-checks.js';

/** The call of a known client that has created a producer, such as `kafka.producer(options)`. */
function creationOf(producer: Value): Site | undefined {
  for (const owner of ownersOf(producer)) {
    if (owner.kind === 'term' && owner.op === 'resource' && owner.site) return userSite(owner.site);
  }
  return undefined;
}

/** Whether a value is a parameter, an import, or a field of some unknown object. */
function isReceived(value: Value): boolean {
  const source = untyped(value);
  if (source.kind !== 'term') return false;
  return ['parameter', 'import', 'library', 'field'].includes(source.op);
}

const seemsToCreateProducer = oncePer(({ functions }: IrModule): boolean =>
  instructionsOf(functions, 'call').some((call) =>
    looksLikeProducerCreation(calleeNameOf(call), call.form === 'new'),
  ),
);

/** Whether the linted file creates the producer of the operation at `call`. */
export function createsProducer({ operations, intended, project }: Run, call: Site): boolean {
  // A finding behind a test that is never true comes from the second run, which has its own sites.
  const producer = (operations.get(call) ?? intended?.operations.get(call))?.producer;
  if (!producer) return false;

  const creation = creationOf(producer);
  if (creation) return creation.at.file === project.linted.file;

  // For a client that is known only by its methods, the creation cannot be recognised, so guess from names.
  return !isReceived(producer) && seemsToCreateProducer(project.linted);
}

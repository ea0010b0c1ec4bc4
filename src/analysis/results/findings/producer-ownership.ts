/*
 * Tells whether the linted file can replace a producer by itself. The answer changes only the advice of a
 * finding. A file that closes a producer which it was given or has lent leaves other code with a closed one.
 */
import { isUnidentified } from '../../../clients/derived-facts.ts';
import type { ClientId } from '../../../clients/index.ts';
import { oncePer } from '../../../support/memoize.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import type { Site } from '../../domain/sites.ts';
import { ownersOf, untyped, type Value } from '../../domain/values.ts';
import type { IrModule } from '../../ir/instructions.ts';
import { calleeNameOf } from '../../ir/uses.ts';
import { looksLikeProducerCreation } from '../../name-guesses/clients.ts';
import { constantKeyOf, find, nodesOf, type Node } from '../../project/references.ts';
import type { Run } from '../runs/run-checks.ts';

/** The call of a known client that has created a producer, such as `kafka.producer(options)`. */
function creationOf(producer: Value): Site | undefined {
  for (const owner of ownersOf(producer)) {
    if (owner.kind === 'term' && owner.op === 'resource' && owner.site) return userSite(owner.site);
  }
  return undefined;
}

/** Whether a value is a parameter, an import, or a field of an unknown object. */
function isReceived(value: Value): boolean {
  const source = untyped(value);
  if (source.kind !== 'term') return false;
  return ['parameter', 'import', 'library', 'field'].includes(source.op);
}

const callsIn = oncePer((module: IrModule): Node[] =>
  module.functions.flatMap((fn) => nodesOf(fn, module)).filter(({ code }) => code.op === 'call'),
);

const looksLikeCreation = ({ code }: Node): boolean =>
  code.op === 'call' && looksLikeProducerCreation(calleeNameOf(code), code.form === 'new');

/** Whether the user of a value keeps it: `new Audit(producer)`, `{ producer }` or `exports.producer = …`. */
function keepsValue({ code, sources, fn, module }: Node, value: Node): boolean {
  if (code.op === 'object') return true;
  if (code.op === 'store') return sources.get(code.from) === value;
  if (code.op !== 'call' || sources.get(code.receiver) === value) return false;
  // `promisify(producer.commitTransaction).bind(producer)` stays in this file.
  if (calleeNameOf(code) === 'bind') return false;
  if (code.form === 'new' || fn === module.main) return true;
  // A function of another file may set something up with it, as `createAudit(producer)` does.
  return module.imports.has(code.path[0] ?? '');
}

const isKept = (read: Node): boolean => read.users.some((user) => keepsValue(user, read));

/** Whether the variable or field that gets a created producer is exported, or given to other code to keep. */
function isLent(creation: Node): boolean {
  const { module, users } = creation;
  return users.some((user) => {
    const { code } = user;
    if (code.op === 'await' || code.op === 'hasType') return isLent(user);
    if (code.op === 'store') return find(module, 'load', constantKeyOf(code.key)).some(isKept);
    if (code.op !== 'write') return false;

    const { variable } = code;
    const isTopLevel = module.variables.get(variable.name) === variable;
    if (isTopLevel && [...module.exports.values()].includes(variable.name)) return true;
    return find(module, 'read', variable).some(isKept);
  });
}

/** The calls of the linted file that have created a producer, or seem to have. */
function creationsIn(linted: IrModule, producer: Value, client: ClientId): Node[] {
  const creation = creationOf(producer);
  if (creation) return callsIn(linted).filter(({ code }) => code.op === 'call' && code.at === creation.at);

  // A client that is known only by its methods has no creation that the analysis could have seen.
  const mayBeCreatedHere = isUnidentified(client) && !isReceived(producer);
  return mayBeCreatedHere ? callsIn(linted).filter(looksLikeCreation) : [];
}

/** Whether the linted file creates the producer of the operation at `call`, and keeps it to itself. */
export function ownsProducer({ operations, intended, project }: Run, call: Site): boolean {
  // A finding behind a test that is never true comes from the second run, which has its own sites.
  const operation = operations.get(call) ?? intended?.operations.get(call);
  if (!operation) return false;

  const creations = creationsIn(project.linted, operation.producer, operation.table.client);
  return creations.length > 0 && !creations.some(isLent);
}

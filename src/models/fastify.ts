/* `decorate` of Fastify, through which plugins hand a publisher to routes. */
import { returning } from '../domain/state.js';
import { textOf } from '../domain/values.js';
import { transactingMembersOf } from '../engine/dependencies.js';
import type { Native } from '../engine/machine.js';
import { publish } from '../engine/shared-state.js';

const decorate: Native = (m, { state, receiver, args: [key, given = m.values.undefined] }) => {
  const name = textOf(key);
  const members = transactingMembersOf(m, state, given);
  if (name !== undefined && members) {
    publish(m, state, [given]);
    m.fastifyMembers.set(name, given);
    m.project.receive(m.project.linted.file, [name, ...members]);
  }
  m.expose(state, given, { kind: 'callback' });
  return [returning(state, receiver)];
};

/** A plugin gets its instance as an argument, so the receiver may be unknown. */
export const FASTIFY_NATIVES: ReadonlyMap<string, Native> = new Map([
  ['unknown.decorate', decorate],
  ['unknown.decorateRequest', decorate],
]);

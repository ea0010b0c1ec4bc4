/* What an application attaches to its framework by name, and its handlers read from their arguments: Fastify's decorations and Express's `locals`. */
import { returning, type State } from '../domain/state.js';
import { fieldNameOf, libraryNameOf, textOf, type Term, type Value } from '../domain/values.js';
import { transactingMembersOf } from './dependencies.js';
import type { Machine, Native } from './machine.js';
import { publish } from './shared-state.js';

/** Makes a publisher a member of every unknown value that passes a test. */
export function attach(
  m: Machine,
  state: State,
  name: string,
  value: Value,
  isOwner: (owner: Term) => boolean,
): void {
  // An open transaction, or a replacement after an error, belongs to one path.
  if (state.isBusy) m.attached.delete(name);
  const members = state.isBusy ? undefined : transactingMembersOf(m, state, value);
  if (!members) return;
  publish(m, state, [value]);
  m.attached.set(name, (owner) => (isOwner(owner) ? value : undefined));
  m.project.receive(m.project.linted.file, [name, ...members]);
}

export const isLocals = (value: Value | undefined): boolean =>
  value?.kind === 'term' &&
  (value.op === 'typed' ? isLocals(value.args[0]) : fieldNameOf(value) === 'locals');

/** Plugins and routes get their instance and their request as arguments, often without a type. */
const mayBeFastify = (value: Term): boolean =>
  value.shape ? libraryNameOf(value)?.startsWith('fastify') === true : value.taint === 0;

export const decorate: Native = (m, { state, receiver, args: [key, given = m.values.undefined] }) => {
  const name = textOf(key);
  if (name !== undefined) attach(m, state, name, given, mayBeFastify);
  m.expose(state, given, { kind: 'callback' });
  return [returning(state, receiver)];
};

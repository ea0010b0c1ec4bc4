/* The values of the clients' APIs, from their profiles. */
import {
  moduleShapeOf,
  profileOf,
  resolveTypeName,
  typeOf,
  type ApiKind,
  type ClientId,
  type Member,
  type ModuleShape,
} from '../../clients/index.ts';
import { has, Status } from '../domain/errors.ts';
import { hasEnded } from '../domain/sessions.ts';
import type { State } from '../domain/state.ts';
import { shapeOf, constantTextOf, type Shape, type Term, type Value, type Values } from '../domain/values.ts';

export const RECORD: Shape = { is: 'record' };
export const RECORDS: Shape = { is: 'list', item: () => RECORD };

export function clientShape(owner: ClientId, typeName: string): Shape {
  const { client, name: type } = resolveTypeName(owner, typeName);
  return type === 'other' ? { is: 'library', name: `${client}:other` } : { is: 'client', client, type };
}

/** The type that a begin returns: `transaction` with kafkajs, and the producer itself with node-rdkafka. */
export const handleTypeOf = (client: ClientId): string =>
  profileOf(client).behaviour.operationsOn === 'handle' ? 'transaction' : 'this';

export function kindOf(value: Value | undefined): ApiKind | undefined {
  const shape = shapeOf(value);
  return shape?.is === 'client' ? typeOf(shape.client, shape.type).kind : undefined;
}

/** Looks up a name from the user's code. It ignores what every object inherits, such as `toString`. */
const entryOf = <T>(table: Readonly<Record<string, T>> | undefined, name: string): T | undefined =>
  table && Object.hasOwn(table, name) ? table[name] : undefined;

/** The profile's entry for a value with the shape `member`. A static member has the name `Class.member`. */
export function memberOf(shape: Shape | undefined): Member | undefined {
  if (shape?.is !== 'member') return undefined;
  const [name = '', inner] = shape.name.split('.');
  const member = entryOf(typeOf(shape.client, shape.type).members, name);
  if (inner === undefined) return member;
  return member && 'statics' in member ? entryOf<Member>(member.statics, inner) : undefined;
}

export function namespaceOf(values: Values, client: ClientId, { namespace }: ModuleShape): Term {
  return values.term('resource', [], { shape: clientShape(client, namespace) });
}

/** The shape of a type that a client's module exports under a path such as `['KafkaJS', 'Producer']`. */
export function exportedType(
  client: ClientId,
  module: ModuleShape,
  path: readonly string[],
): Shape | undefined {
  const name = path.filter((part) => part !== 'default').join('.');
  if (module.records?.includes(name)) return RECORD;
  const type = entryOf(module.types, name);
  const shape = type === undefined ? undefined : clientShape(client, type);
  // A value that is declared as `tx: Transaction` is taken to be in an open transaction.
  return shape?.is === 'client' && path.at(-1) === 'Transaction'
    ? { ...shape, isInTransaction: true }
    : shape;
}

export function importedType(specifier: string, path: readonly string[]): Shape | undefined {
  const module = moduleShapeOf(specifier);
  return module && exportedType(module.client, module.shape, path);
}

/** The one value of a type that belongs to an object, such as the producer of a NestJS client. */
export function partOf(values: Values, owner: Term, shape: Shape): Term {
  const isNamespace = shape.is === 'client' && typeOf(shape.client, shape.type).kind === 'namespace';
  return values.term(isNamespace ? 'resource' : 'owned', isNamespace ? [] : [owner], { shape });
}

/** The producer that a producer, a transaction or a NestJS client stands for. */
export function producerOf(values: Values, receiver: Term): Value {
  const {
    shape,
    args: [owner],
  } = receiver;
  if (shape?.is !== 'client') return receiver;
  if (kindOf(receiver) === 'context') return partOf(values, receiver, clientShape(shape.client, 'producer'));
  return kindOf(receiver) === 'transaction' && owner && kindOf(owner) === 'producer' ? owner : receiver;
}

/** A constant in a table of codes, as in `ERRORS.ERR__TIMED_OUT`, or a static member of a class. */
function memberOfMember(
  values: Values,
  object: Term,
  shape: Extract<Shape, { is: 'member' }>,
  name: string,
): Value | undefined {
  const member = memberOf(shape);
  if (member?.is === 'codes') {
    const code = entryOf(member.values, name);
    return code === undefined ? values.term('missing', [values.constant(name)]) : values.constant(code);
  }
  if (member?.is === 'error-class' && name === 'name') return values.constant(member.name);
  const constant = member?.is === 'error-class' ? entryOf(member.constants, name) : undefined;
  if (constant !== undefined) return values.constant(constant);
  const inner: Shape = { ...shape, name: `${shape.name}.${name}` };
  return memberOf(inner) && values.field(object, name, { shape: inner });
}

/** Whether the profile says that a field lacks a property, as `batch` lacks `groupId`. */
function isAbsentBelow({ op, name: field, args: [owner] }: Term, name: string): boolean {
  const shape = op === 'field' ? shapeOf(owner) : undefined;
  return (
    shape?.is === 'client' && typeOf(shape.client, shape.type).absent?.includes(`${field}.${name}`) === true
  );
}

/** A member of a client's value; undefined if the profile does not have it. */
export function memberValue(values: Values, state: State, object: Term, name: string): Value | undefined {
  const { shape } = object;
  // The client lacks `object` itself, as in `ErrorCode.ERR__STATE`, so the read throws at run time.
  if (object.op === 'absent') {
    return values.term('throws', [values.constant(`${constantTextOf(object.args[0]) ?? ''}.${name}`)]);
  }
  if (shape?.is === 'member') return memberOfMember(values, object, shape, name);
  if (shape?.is !== 'client') {
    return isAbsentBelow(object, name) ? values.term('absent', [values.constant(name)]) : undefined;
  }

  const type = typeOf(shape.client, shape.type);
  const member = entryOf(type.members, name);
  if (!member) {
    if (type.absent?.includes(name)) return values.term('absent', [values.constant(name)]);
    if (name === 'default' && type.kind === 'namespace') return object; // `import kafka from 'kafkajs'`
    return promisifiedMember(values, state, object, name);
  }
  if (member.is !== 'value') {
    return values.field(object, name, {
      shape: { is: 'member', client: shape.client, type: shape.type, name },
    });
  }
  return propertyValue(values, state, object, name, member, shape.client);
}

/** A method that `promisifyAll` adds, such as `commitTransactionAsync`. */
function promisifiedMember(values: Values, state: State, object: Term, name: string): Value | undefined {
  if (!name.endsWith('Async')) return undefined;
  const original = memberValue(values, state, object, name.slice(0, -'Async'.length));
  return original && values.bound(values.library('promisified'), object, [original]);
}

/** The value of a property, which may depend on the state of the transaction. */
function propertyValue(
  values: Values,
  state: State,
  object: Term,
  name: string,
  member: Extract<Member, { is: 'value' }>,
  client: ClientId,
): Value {
  const session = state.sessionOf(producerOf(values, object));
  const isKnown = session && session.phase !== 'unknown' && !session.isEscaped;
  if (member.role === 'is-ended' && isKnown) return values.constant(hasEnded(session));
  const part = clientShape(client, member.type);
  if (part.is !== 'client') return values.field(object, name, { shape: part });
  if (typeOf(part.client, part.type).kind !== 'transaction') return partOf(values, object, part);

  // The property holds the current transaction. A begin that fails leaves its transaction there.
  const hasFailedBegin = state.errors.some(
    (error) => error.table?.operation === 'begin' && !has(error, Status.Cancelled | Status.Restarted),
  );
  if (hasFailedBegin) return values.term('resource', [object], { shape: part });
  if (!isKnown) return partOf(values, object, part);
  return hasEnded(session) ? values.undefined : session.handle;
}

import { AST_NODE_TYPES as T } from '@typescript-eslint/utils';
import type { ApiType, ClientId, TypeName } from '../clients/index.js';
import { profiles } from '../clients/index.js';
import { apiOf, shapeOf } from './api.js';
import type { Origins } from './origins.js';
import { staticName, unwrapped, type FunctionNode } from './syntax.js';
import type { Value } from './value.js';

/** The types of what clients hand to functions that programs give them, with the names that tell that one is used. */
const handed: readonly { client: ClientId; type: TypeName; members: readonly string[] }[] = profiles.flatMap(
  ({ id, types }) =>
    Object.values<ApiType>(types).flatMap(({ members }) =>
      Object.values(members).flatMap((member) =>
        member.is === 'method' && member.handlers
          ? Object.values(member.handlers).map((type) => ({
              client: id,
              type,
              members: Object.keys(types[type]?.members ?? {}),
            }))
          : [],
      ),
    ),
);

/** What a function of the file gets first from the client that it is given to; undefined for any other function. */
export const handedTo = (origins: Origins, fn: FunctionNode): Value | undefined =>
  streamedTo(origins, fn) ?? handedAsOption(origins, fn);

/** What a listener gets of a client's stream: `messages.on('data', ...)`. */
function streamedTo(origins: Origins, fn: FunctionNode): Value | undefined {
  for (const { parent: call } of origins.index.names.get('data') ?? []) {
    if (call?.type !== T.CallExpression || call.callee.type !== T.MemberExpression) continue;
    const [, listener] = call.arguments;
    if (!listener || origins.bindings.spelledOut(listener) !== fn) continue;
    const stream = origins.valueOf(call.callee.object);
    const items = stream.kind === 'api' ? shapeOf(stream).items : undefined;
    if (stream.kind === 'api' && items !== undefined)
      return apiOf(stream.client, items, `handed:${origins.bindings.idOf(fn)}`);
  }
  return undefined;
}

/** What a function in an object gets, `consumer.run({ eachBatch: ... })`, in a file that uses something of it. */
function handedAsOption(origins: Origins, fn: FunctionNode): Value | undefined {
  const { names } = origins.index;
  if (!handed.some(({ members }) => members.some((name) => names.has(name)))) return undefined;
  for (const use of origins.callers.usesOf(fn)) {
    const property = use.parent;
    if (property?.type !== T.Property || property.value !== use) continue;
    const call = property.parent.parent;
    if (call.type !== T.CallExpression || call.arguments[0] !== property.parent) continue;
    const callee = origins.valueOf(unwrapped(call.callee));
    const name = staticName(property.key, property.computed);
    if (callee.kind !== 'member' || callee.member.is !== 'method' || name === undefined) continue;
    const type = callee.member.handlers?.[name];
    if (type !== undefined) return apiOf(callee.client, type, `handed:${origins.bindings.idOf(fn)}`);
  }
  return undefined;
}

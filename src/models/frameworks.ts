/* The functions and decorators with which servers and schedulers register handlers. */
import type { EntryKind } from '../engine/entry-kinds.js';
import { declaredMajorVersion } from '../modules/project-root.js';

const VERB = '(?:get|post|put|patch|delete|all)';

/** The other methods that return the application or a route. */
const CHAINED = 'route|use|set|enable|disable|register|basePath|withTypeProvider';

const REGISTRATIONS: readonly (readonly [RegExp, EntryKind])[] = [
  [
    new RegExp(
      `^(?:express|express-promise-router|fastify|@koa/router|koa-router|hono):\\w*\\(\\)\\.(?:(?:${VERB}|${CHAINED})\\(\\)\\.)*(?:${VERB}|route)$`,
    ),
    'request',
  ],
  [new RegExp(`^@nestjs/common:${VERB}$`, 'i'), 'request'],
  [/^(?:https?:createServer|http2:create(?:Secure)?Server)$/, 'bare-request'],
  [
    /^@nestjs\/(?:microservices:(?:Event|Message)Pattern|schedule:(?:Cron|Interval)|event-emitter:OnEvent)$/,
    'job',
  ],
  [/^node-cron:schedule$/, 'job'],
  [/^async[:/](?:queue|priorityQueue|cargo|cargoQueue):?$/, 'worker'],
];

/** How the functions that a call or a decorator in `file` registers are called. */
export function entryKindOf(name: string, file: string): EntryKind | undefined {
  const kind = REGISTRATIONS.find(([pattern]) => pattern.test(name))?.[1];
  // Express catches a handler's rejection since version 5.
  const isBare = kind && name.startsWith('express:') && (declaredMajorVersion(file, 'express') ?? 5) < 5;
  return isBare ? 'bare-request' : kind;
}

/** The frameworks spell their routes alike. Express stands for all, since only its version matters. */
export const routeKindOf = (method: string, file: string): EntryKind | undefined =>
  entryKindOf(`express:().${method}`, file);

/** Whether a library's middleware or decorator never makes a request wait for another. */
export const isPlainMiddleware = (name: string): boolean =>
  /^(?:express|body-parser|cors|helmet|multer|express-validator|passport|@nestjs\/[^:]+):/.test(name) &&
  name !== '@nestjs/common:UseInterceptors';

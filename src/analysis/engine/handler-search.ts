/*
 * Finds the error handlers and the middleware that other files of the package register. Those files run once,
 * without failures or findings, and only after some route has failed.
 */
import { oncePer } from '../../support/memoize.js';
import { State } from '../domain/state.js';
import type { Value } from '../domain/values.js';
import type { IrModule } from '../ir/instructions.js';
import { muted } from './invoke.js';
import type { Machine } from './machine.js';
import { resolveObject } from './objects.js';
import { Wiring } from './wiring.js';

/** The `catch` method of a NestJS exception filter, or the `intercept` method of an interceptor. */
export interface NestHandler {
  readonly callee: Value;
  readonly style: 'catch' | 'intercept';
}

const NEST_METHODS = ['catch', 'intercept'] as const;

function nestHandlersIn(m: Machine, { file, functions }: IrModule): NestHandler[] {
  if (!functions.some(({ name }) => NEST_METHODS.some((method) => method === name))) {
    return [];
  }
  const state = new State(m.shared);
  return functions.flatMap(({ kind, name }) => {
    if (kind !== 'constructor' || name === undefined) {
      return [];
    }
    const instance = resolveObject(
      m,
      state,
      m.values.term('unknown', [], { shape: { is: 'instance', file, name } }),
    );
    const methods = state.get(state.get(instance)?.prototype ?? instance)?.fields;
    return NEST_METHODS.flatMap((style) => {
      const method = methods?.get(style);
      return method ? { callee: m.values.bound(method, instance), style } : [];
    });
  });
}

/**
 * Runs the other files, which adds their layers and hooks. Returns NestJS's handlers, which no call
 * registers.
 */
export const searchOtherFiles = oncePer((m: Machine): NestHandler[] => {
  const { fuel, project, wiring } = m;
  const files = project.errorHandlerFiles();
  const others = files.filter((file) => file !== project.linted.file);
  const handlers = muted(m, () => {
    if (others.length > 0) {
      new Wiring(m, others, 'error-handlers').run();
    }
    return files.flatMap((file) => project.load(file) ?? []).flatMap((module) => nestHandlersIn(m, module));
  });
  // The search has its own limit for each file, and does not count against the route that happens to start
  // it.
  m.fuel = fuel;
  m.wiring = wiring;
  return handlers;
});

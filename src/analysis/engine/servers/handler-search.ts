/*
 * Finds the error handlers and the middleware that other files of the package register. Those files run once,
 * without failures or findings, and only after some route has failed.
 */
import { oncePer } from '../../../support/memoize.js';
import { muted } from '../entry-points/invoke.js';
import type { Machine } from '../machine.js';
import { nestHandlersIn, type NestHandler } from './nest-handlers.js';
import { runErrorPlugins } from './plugins.js';
import { Wiring } from '../entry-points/wiring.js';

/**
 * Runs the other files, which adds their layers and hooks. Returns NestJS's handlers, which no call
 * registers.
 */
export const searchOtherFiles = oncePer((m: Machine): NestHandler[] => {
  const { fuel, project, wiring } = m;
  const files = project.errorHandlerFiles();
  const others = files.filter((file) => file !== project.linted.file);
  const handlers = muted(m, () => {
    runErrorPlugins(m);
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

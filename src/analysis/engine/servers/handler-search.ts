/*
 * Finds the error handlers and the middleware that other files of the package register. Those files run once,
 * without failures or findings, and only after some route has failed.
 */
import { oncePer } from '../../../support/memoize.ts';
import { runForValues } from '../entry-points/invoke.ts';
import type { Interpreter } from '../interpreter.ts';
import { nestHandlersIn, type NestHandler } from './nest-handlers.ts';
import { runErrorPlugins } from './plugins.ts';
import { Wiring } from '../entry-points/wiring.ts';

/**
 * Runs the other files, which adds their layers and hooks. Returns NestJS's handlers, which no call
 * registers.
 */
export const searchOtherFiles = oncePer((interpreter: Interpreter): NestHandler[] => {
  const { stepsLeft, project, wiring } = interpreter;
  const files = project.errorHandlerFiles();
  const others = files.filter((file) => file !== project.linted.file);
  const handlers = runForValues(interpreter, () => {
    runErrorPlugins(interpreter);
    if (others.length > 0) {
      const search = new Wiring(interpreter, others, 'error-handlers');
      search.run();
      const at = interpreter.entry?.at ?? interpreter.coverage.current.at;
      if (search.handovers.isCut) interpreter.ledger.noteOmission('error-handlers', at);
    }
    return files
      .flatMap((file) => project.load(file) ?? [])
      .flatMap((module) => nestHandlersIn(interpreter, module));
  });
  // The search has its own limit for each file, and does not count against the route that happens to start
  // it.
  interpreter.stepsLeft = stepsLeft;
  interpreter.wiring = wiring;
  return handlers;
});

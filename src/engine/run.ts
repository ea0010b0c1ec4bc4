/* Wires the parts of the engine together. */
import { Site } from '../domain/sites.js';
import type { Values } from '../domain/values.js';
import type { IrModule } from '../ir/instructions.js';
import type { Project } from '../modules/project.js';
import type { Budget } from './budget.js';
import { callMethod, callValue } from './calls.js';
import type { Coverage } from './coverage.js';
import { EntryPoints } from './entry-points.js';
import { force, importValue, isEager, moduleVariable } from './imports.js';
import { invoke, muted } from './invoke.js';
import type { Contracts, Host, Machine, Models } from './machine.js';

export interface Setup {
  readonly module: IrModule;
  readonly values: Values;
  readonly project: Project;
  readonly models: Models;
  readonly coverage: Coverage;
  readonly budget: Budget;
  readonly contracts: Contracts;
  readonly createHost: (machine: Machine) => Host;
}

/** Executes a module and all its entry points. The host learns what happens; the result says how far the analysis came. */
export function runEngine({
  module,
  values,
  project,
  models,
  coverage,
  budget,
  contracts,
  createHost,
}: Setup): Machine {
  const m: Machine = {
    values,
    project,
    models,
    get host() {
      return host;
    },
    get events() {
      return host.events;
    },
    shared: new Map(),
    routine: new Set(),
    ownErrorHandlers: new Set(),
    operationOf: new Map(),
    awaited: new Map(),
    moduleStates: new Map(),
    exported: [],
    returned: new Set(),
    entered: new Set(),
    coverage,
    contracts,
    limits: [],
    entry: undefined,
    fuel: 0,
    isMuted: false,
    previous: undefined,
    call: (callee, call) => callValue(m, callee, call),
    callMethod: (key, call) => callMethod(m, key, call),
    import: (state, specifier, name, file) => importValue(m, state, specifier, name, file),
    force: (state, value) => force(m, state, value),
    isEager: (value) => isEager(m, value),
    variable: (state, owner, name) => moduleVariable(m, state, owner, name),
    probe(callee, receiver, isNew = false) {
      const site = new Site(callee.kind === 'closure' ? callee.fn.at : module.main.at);
      return muted(m, () => invoke(m, { callee, receiver }, site, { isNew }));
    },
    expose: (state, value, registration) => {
      entryPoints.expose(state, value, registration);
    },
  };
  const host: Host = createHost(m);
  const entryPoints = new EntryPoints(m, module, budget);
  entryPoints.run();
  return m;
}

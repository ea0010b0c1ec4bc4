/* Wires the parts of the engine together. */
import { Site } from '../domain/sites.ts';
import { Values } from '../domain/values.ts';
import type { Budget } from './limits/budget.ts';
import { Ledger } from './limits/ledger.ts';
import { callMethod, callValue } from './calls/calls.ts';
import { EntryPoints } from './entry-points/entry-points.ts';
import { force, importValue, isEager, isLazy, moduleVariable, scopeOf } from './imports.ts';
import { invoke, runForValues } from './entry-points/invoke.ts';
import type { Host, Interpreter } from './interpreter.ts';
import { Pruning } from './pruning/pruning.ts';
import { mayAffectOtherRoutes } from './servers/handler-chain.ts';
import { Summaries } from './calls/summaries.ts';
import { closureIn } from './objects/variables.ts';
import { Wiring } from './entry-points/wiring.ts';

/**
 * Limits nested probes. A function that is run to learn a field's value may create an object whose own field
 * needs another probe.
 */
const MAX_NESTED_PROBES = 4;

export interface Setup extends Pick<
  Interpreter,
  'project' | 'models' | 'coverage' | 'hasContract' | 'isMapping'
> {
  readonly budget: Budget;
  /** The files that pass dependencies to the linted file, outermost first. */
  readonly wiringFiles: readonly string[];
  /** If set, only those files run, to learn which dependencies or error handlers they provide. */
  readonly search: Wiring['purpose'] | undefined;
  readonly createHost: (interpreter: Interpreter) => Host;
}

interface EngineResult extends Pick<Interpreter, 'ledger'>, Pick<Wiring, 'handovers'> {
  /** The result of a search for error handlers. */
  readonly affectsOtherRoutes: boolean;
}

/** Executes a module and all its entry points. The host receives the events. */
export function runEngine({ budget, createHost, wiringFiles, search, ...parts }: Setup): EngineResult {
  const module = parts.project.linted;
  const prunesEarly = search !== undefined || (budget.role !== 'owner' && parts.project.isLarge);
  const delaysPruning = !search && budget.role === 'caller';
  let probeDepth = 0;

  // Every step reads this object. With a spread and getters in its literal, V8 would make it a hash table.
  const engine: Omit<Interpreter, 'host' | 'events'> = {
    project: parts.project,
    models: parts.models,
    coverage: parts.coverage,
    hasContract: parts.hasContract,
    isMapping: parts.isMapping,
    values: new Values(),
    shared: new Map(),
    onSuccessPath: new Set(),
    summaries: new Summaries(),
    applicationErrorHandlers: new Set(),
    operationOf: new Map(),
    awaited: new Map(),
    moduleStates: new Map(),
    exported: [],
    returned: new Set(),
    entered: new Set(),
    ledger: new Ledger(() => parts.coverage.entryFor(interpreter.isValuesOnly)),
    pruning: new Pruning(module.file, prunesEarly, delaysPruning),
    entry: undefined,
    stepsLeft: 0,
    reserve: 0,
    isValuesOnly: false,
    wiring: undefined,
    attached: new Map(),
    decorated: new Map(),
    previous: undefined,
    call: (callee, call) => callValue(interpreter, callee, call),
    callMethod: (key, call) => callMethod(interpreter, key, call),
    import: (state, specifier, name, file) => importValue(interpreter, state, specifier, name, file),
    force: (state, value) => force(interpreter, state, value),
    isLazy: (value) => isLazy(interpreter, value),
    isEager: (value) => isEager(interpreter, value),
    variable: (state, owner, name) => moduleVariable(interpreter, state, owner, name),
    topLevelClosure(fn) {
      const owner = interpreter.project.moduleOf(fn.at.file);
      return owner && closureIn(interpreter, [scopeOf(interpreter, owner)], fn);
    },
    probe(callee, receiver, isNew = false) {
      const site = new Site(callee.kind === 'closure' ? callee.fn.at : module.main.at);
      const args = callee.kind === 'closure' ? wiring.argumentsOf(callee.fn) : undefined;
      const outcomes =
        ++probeDepth > MAX_NESTED_PROBES
          ? []
          : runForValues(interpreter, () => invoke(interpreter, { callee, receiver, args }, site, { isNew }));
      probeDepth--;
      return outcomes;
    },
    grantSteps: (operation) => {
      entryPoints.grantSteps(operation);
    },
    expose: (state, value, registration) => {
      entryPoints.expose(state, value, registration);
    },
  };
  // The host needs the interpreter, so the two missing fields are added afterwards.
  const interpreter = engine as Interpreter;
  const host = createHost(interpreter);
  Object.assign(interpreter, { host, events: host.events });
  const wiring = new Wiring(interpreter, wiringFiles, search);
  const entryPoints = new EntryPoints(interpreter, module, budget, wiring);

  if (search) budget.spent += wiring.run();
  else entryPoints.run();
  const affectsOtherRoutes =
    search === 'error-handlers' && runForValues(interpreter, () => mayAffectOtherRoutes(interpreter));
  return { ledger: interpreter.ledger, handovers: wiring.handovers, affectsOtherRoutes };
}

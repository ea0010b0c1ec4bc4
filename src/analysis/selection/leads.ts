/* Follows the functions that transact through one module, to the names under which other code gets them. */
import type { Call, Import, InstructionOf, IrFunction, IrModule, Operand } from '../ir/instructions.js';
import { Flow, keyName, methodOf, STORING_METHODS, type Code } from './flow.js';

/** How a value leads to a transaction, as a bit set. */
export const Lead = {
  /** Through a member that has a lead under its own name. A function that makes such an object counts too. */
  Member: 1,
  /** When it is called. */
  Call: 2,
  /** In a way that was not followed: through any member, element or result. */
  Unknown: 4,
} as const;

export const DIRECT = Lead.Call | Lead.Unknown;

/** The leads that a module gets from outside. */
export interface Seeds {
  /** Those of properties, parameters and globals. */
  readonly names: ReadonlyMap<string, number>;
  readonly ofImport: (imported: Import) => number;
  /** Whether some name of an imported module has one. */
  readonly hasLeads: (specifier: string) => boolean;
}

export interface Leads {
  /** Those of the module's named exports, and of the properties that it writes. */
  readonly names: ReadonlyMap<string, number>;
  /** That of its default export or `module.exports`, which has another name in each importer. */
  readonly whole: number;
  /** Whether one of its named ES exports has a lead. */
  readonly hasExport: boolean;
  /** Whether its own code may run a transaction, or pass on what does. */
  readonly transacts: boolean;
  /** The names of the variables from which it passes such a function as an argument, and the imports that get one. */
  readonly passed: ReadonlySet<string | Import>;
  /** The functions that do so, or that make or store what does. */
  readonly functions: readonly IrFunction[];
}

/** The keys that every class or module has. They name no member, so a lead passes through them. */
const TRANSPARENT_KEYS: ReadonlySet<string> = new Set(['prototype', 'constructor', 'default', 'exports']);

const unknownIf = (lead: number): number => (lead === 0 ? 0 : Lead.Unknown);

/** The lead of what contains or returns a value without giving it a name. */
const enclosing = (lead: number): number => (lead & Lead.Member) | unknownIf(lead & DIRECT);

class LeadFlow extends Flow {
  readonly passed = new Set<string | Import>();

  constructor(
    module: IrModule,
    private readonly seeds: Seeds,
  ) {
    super(module);
    this.solve((code, fn) => this.#transfer(code, fn));
  }

  #named(name: string): number {
    return this.at(name) | (this.seeds.names.get(name) ?? 0);
  }

  #member(object: Operand, key: Operand, fn: IrFunction): number {
    const [name, owner] = [keyName(key), this.of(object)];
    if (name === undefined) return unknownIf(owner);
    if (TRANSPARENT_KEYS.has(name)) return owner;
    const isBegin = name === 'transaction' && fn.names.has('transaction()');
    return this.#named(name) | (isBegin ? this.#named('transaction()') : 0) | (owner & Lead.Unknown);
  }

  /** Puts a value under a key, and gives what that adds to the lead of the object. */
  #put(key: Operand, lead: number): number {
    if (lead === 0) return 0;
    const name = keyName(key);
    if (name === undefined) return enclosing(lead);
    if (TRANSPARENT_KEYS.has(name)) return lead;
    this.add(name, lead);
    return Lead.Member;
  }

  #addToObject(object: Operand, lead: number): void {
    // The methods of a class are known by their names. Its instances are passed around too much to count.
    const isClass = this.makerOf(object)?.op === 'closure';
    this.add(this.originOf(object), isClass ? lead & DIRECT : lead);
  }

  #notePassed({ args, path: [callee = ''] }: Call): void {
    const { imports } = this.module;
    for (const { value } of args) {
      const maker = this.of(value) & DIRECT ? this.makerOf(value) : undefined;
      if (!maker || maker.op === 'closure') continue;
      const recipient = imports.get(callee);
      if (recipient) this.passed.add(recipient);
      if (maker.op === 'read' && this.of(value) & Lead.Call) this.passed.add(maker.variable.name);
    }
  }

  #call(call: Call, fn: IrFunction): number {
    const callee = call.isMethod ? this.#member(call.receiver, call.callee, fn) : this.of(call.callee);
    const args = this.ofArguments(call);
    // `publish.bind(bus)`, `import('./bus').then(use)`
    const receiver = this.of(call.receiver) & (methodOf(call) === 'then' ? ~0 : DIRECT);
    this.add(fn, (callee & Lead.Member) | ((callee & DIRECT) | args | receiver ? Lead.Call : 0));
    if (args & DIRECT) this.#notePassed(call);
    if (receiver) for (const { value } of call.args) this.passTo(value, receiver);
    if (STORING_METHODS.has(methodOf(call))) this.#addToObject(call.receiver, unknownIf(args));
    // Set-up code keeps its arguments. A helper that runs work is not followed, or all its users would seem to transact.
    if (!call.isAwaited && (call.isDiscarded || call.form === 'new' || fn.depth === 0)) {
      this.passTo(call.callee, args);
      if (call.isDiscarded && call.path[0] === 'Object' && call.args[0])
        this.#addToObject(call.args[0].value, unknownIf(args));
    }
    // A function waits for the outcome of work, and not for a wrapper around it.
    const wrapped = call.isAwaited && fn.depth > 0 ? (args | receiver) & ~Lead.Call : args | receiver;
    return (callee & ~Lead.Call) | unknownIf(wrapped);
  }

  #isOnDemand({ specifier, name }: InstructionOf<'import'>, fn: IrFunction): boolean {
    return (
      name === undefined &&
      fn.depth > 0 &&
      ![...this.module.imports].some(
        ([local, one]) => one.specifier === specifier && one.name === undefined && fn.names.has(local),
      )
    );
  }

  #transfer(code: Code, fn: IrFunction): number {
    switch (code.op) {
      case 'import':
        // What a function loads on demand may be an instance, whose methods alone have leads.
        if (this.#isOnDemand(code, fn) && this.seeds.hasLeads(code.specifier)) this.add(fn, Lead.Member);
        return this.seeds.ofImport({ specifier: code.specifier, name: code.name });
      case 'global':
        return this.#named(code.name);
      case 'write': {
        const { variable, from } = code;
        if (fn.parameterNames.includes(variable.name))
          this.add(variable, this.seeds.names.get(variable.name) ?? 0);
        if (variable.depth < fn.depth && this.of(from)) this.add(fn, Lead.Member);
        return 0;
      }
      case 'load':
        return this.#member(code.object, code.key, fn);
      case 'store': {
        const lead = this.#put(code.key, this.of(code.from));
        this.#addToObject(code.object, lead);
        // A constructor gives the object that it fills.
        this.add(fn, fn.kind === 'constructor' ? lead : lead & Lead.Member);
        return 0;
      }
      case 'object':
        return code.properties.reduce(
          (lead, { key, value }) =>
            lead | (key === undefined ? this.of(value) : this.#put(key, this.of(value))),
          0,
        );
      case 'list':
      case 'iterate':
      case 'next':
        return unknownIf(this.ofOperands(code));
      case 'prim':
        return ['rest', 'tail'].includes(code.operator) ? this.ofOperands(code) : 0;
      case 'call':
        return this.#call(code, fn);
      case 'return':
        this.add(fn, enclosing(this.of(code.value)));
        return 0;
      default:
        return 0;
    }
  }
}

export function leadsIn(module: IrModule, seeds: Seeds): Leads {
  const flow = new LeadFlow(module, seeds);
  const leadOf = (binding: string | Import | undefined): number => {
    if (typeof binding !== 'string') return binding ? seeds.ofImport(binding) : 0;
    const variable = module.variables.get(binding);
    return variable ? flow.at(variable) : leadOf(module.imports.get(binding));
  };
  const names = new Map<string, number>();
  for (const [place, lead] of flow.facts)
    if (typeof place === 'string' && !TRANSPARENT_KEYS.has(place)) names.set(place, lead);
  let whole = leadOf('module') | leadOf('exports') | flow.at('exports');
  let hasExport = false;
  for (const [name, binding] of module.exports) {
    const lead = leadOf(binding);
    if (name === 'default') whole |= lead;
    else if (lead !== 0) {
      names.set(name, lead | flow.at(name));
      hasExport = true;
    }
  }
  const functions = module.functions.filter((fn) => flow.at(fn) !== 0);
  return {
    names,
    whole,
    hasExport,
    functions,
    passed: flow.passed,
    transacts: functions.some((fn) => flow.at(fn) & Lead.Call),
  };
}

/* Finds the files from which other code can get a transaction without calling a function that begins one. */
import { moduleShapeOf, profileOf } from '../../../clients/index.ts';
import type { Call, IrFunction, IrModule } from '../../ir/instructions.ts';
import type { TypeExpression } from '../../ir/type-expression.ts';
import { instructionsOf } from '../../ir/uses.ts';
import { scanFile } from '../../project/file-scan.ts';
import { importersOf } from '../../project/package-index.ts';
import { loadModule } from '../../project/parse.ts';
import { resolveSpecifier } from '../../project/resolution/resolver.ts';
import { reachability } from '../../../support/work-list.ts';
import { Flow, keyName, methodNameOf, STORING_METHODS } from '../flow.ts';
import { DIRECT } from '../access.ts';
import { functionNamesIn } from '../names/member-owners.ts';
import { reachOf, runsTransaction } from '../reach.ts';
import { BEGIN_METHODS, SEND_METHODS } from '../relevance.ts';
import { dependenciesOf, isTransactionFile, mayExpose } from '../transaction-files.ts';
import { perScope, type ProjectScope } from '../scope.ts';
import { hasTransactionType, isFromClient } from '../types/transaction-types.ts';

/** A flow fact: the value is a transaction or contains one. */
const HOLDS = 1;
/** A flow fact: the value is a function that returns a transaction, or something that contains one. */
const RETURNS = 2;

const CHAINING_METHODS: ReadonlySet<string | undefined> = new Set(['then', 'catch', 'finally', 'bind']);
/**
 * The methods that store an argument: those of collections and of `AsyncLocalStorage`, and `Object.assign`.
 */
const KEEPING_METHODS = new Set([...STORING_METHODS, 'run', 'enterWith', 'assign']);

interface Exposure {
  /**
   * A transaction may outlive the call that has it: in a property or an outer variable, or in another file.
   */
  readonly isKept: boolean;
  /** The module begins transactions, and neither keeps, returns nor passes on any of them. */
  readonly isPrivate: boolean;
}

function exposureOf(module: IrModule, scope: ProjectScope): Exposure {
  const { file, functions, imports } = module;
  const { names } = reachOf(file, scope);
  const flow = new Flow(module);
  const seen = { begin: false, keeping: false, sharing: false };

  function isImportedFromProject({ path }: Call): boolean {
    const specifier = imports.get(path[0] ?? '')?.specifier;
    return specifier !== undefined && resolveSpecifier(specifier, file, scope.root).kind === 'file';
  }

  // An inline callback, as in `retry(() => tx.send(record))`, is assumed to be run and not stored, so it
  // does not pass the transaction on.
  const passesTransaction = ({ args }: Call): boolean =>
    args.some(({ value }) => flow.of(value) & HOLDS && flow.makerOf(value)?.op !== 'closure');

  function mayReturnTransaction(call: Call, name: string, runsTransactionInside: boolean): boolean {
    if (BEGIN_METHODS.includes(name) || BEGIN_METHODS.includes(`${name}()`)) return true;
    if ((flow.of(call.callee) | flow.at(methodNameOf(call))) & RETURNS) return true;
    // The flow does not show what a function of another file returns.
    return runsTransactionInside && !functions.some((fn) => fn.name === name);
  }

  /** Whether the arguments go only to this module's code: to one of its functions, or along a promise. */
  function keepsArgumentsLocal({ isMethod }: Call, name: string): boolean {
    if (CHAINING_METHODS.has(name)) return name !== 'bind';
    return !isMethod && functionNamesIn(module).has(name);
  }

  function resultOf(call: Call): number {
    const name = call.path.at(-1) ?? '';
    const isImported = isImportedFromProject(call);
    if (passesTransaction(call)) {
      seen.keeping ||= isImported || KEEPING_METHODS.has(methodNameOf(call));
      flow.passTo(call.callee, HOLDS);
    }

    const chained = CHAINING_METHODS.has(methodNameOf(call)) ? flow.of(call.receiver) : 0;
    const runsTransactionInside = ((names.get(name) ?? 0) & DIRECT) !== 0;
    const returnsTransaction = mayReturnTransaction(call, name, runsTransactionInside);
    // A callback may get the transaction, as in `withTransaction((tx) => …)` or `begun.then((tx) => …)`.
    const forCallbacks = returnsTransaction || runsTransactionInside ? HOLDS : chained & HOLDS;
    for (const { value } of call.args) flow.passTo(value, forCallbacks);

    seen.begin ||= returnsTransaction;
    seen.sharing ||= !keepsArgumentsLocal(call, name) && (flow.ofArguments(call) & HOLDS) !== 0;
    return returnsTransaction ? HOLDS : chained;
  }

  flow.solve((code, fn) => {
    switch (code.op) {
      case 'call':
        return resultOf(code);
      case 'hasType':
        return hasTransactionType(code.type, module, scope.root) ? HOLDS : 0;
      case 'closure':
        return [...code.fn.captures].some((variable) => flow.at(variable) & HOLDS) ? HOLDS : 0;
      case 'return':
        seen.sharing ||= flow.of(code.value) !== 0;
        if (flow.of(code.value) !== 0) flow.add(fn, RETURNS);
        return 0;
      case 'write': {
        const isOuterVariable = code.variable.depth === 0 || code.variable.depth < fn.depth;
        seen.keeping ||= isOuterVariable && (flow.of(code.from) & HOLDS) !== 0;
        return 0;
      }
      case 'store':
        seen.keeping ||= (flow.of(code.from) & HOLDS) !== 0;
        flow.add(keyName(code.key), flow.of(code.from));
        return 0;
      case 'object':
        for (const { key, value } of code.properties) flow.add(keyName(key), flow.of(value) & RETURNS);
        return flow.ofOperands(code) & HOLDS;
      case 'list':
      case 'load':
        return flow.ofOperands(code) & HOLDS;
      default:
        return 0;
    }
  });
  return { isKept: seen.keeping, isPrivate: seen.begin && !seen.keeping && !seen.sharing };
}

/**
 * Whether a module's types expose a transaction: a client's `Transaction` type is re-exported, or occurs in a
 * type declaration, a field, a result, or a parameter of a send method.
 */
function declaresTransaction(module: IrModule, scope: ProjectScope): boolean {
  const { types, functions, imports, exports, reexports } = module;
  const { names } = reachOf(module.file, scope);
  // The named functions whose name gives other files no access to a transaction
  const otherFunctions = functions.filter(({ name }) => name !== undefined && !names.has(name));
  const exposedTypesOf = (fn: IrFunction): TypeExpression[] =>
    instructionsOf([fn], 'hasType')
      .filter(
        ({ from }) =>
          SEND_METHODS.includes(fn.name ?? '') || !fn.parameters.some((parameter) => parameter === from),
      )
      .map(({ type }) => type);
  const declared: TypeExpression[] = [
    ...types.values(),
    ...instructionsOf(functions, 'object').flatMap((object) => [...(object.types?.values() ?? [])]),
    ...otherFunctions.flatMap(exposedTypesOf),
  ];

  const forwarded = [...exports.values()].flatMap((binding) => {
    const { specifier, name } = (typeof binding === 'string' ? imports.get(binding) : binding) ?? {};
    // Without a name, the whole module is exported. `KafkaJS` is the namespace of Confluent's client.
    const mayHaveType = name === undefined || name === 'Transaction' || name === 'KafkaJS';
    return specifier !== undefined && mayHaveType ? specifier : [];
  });
  return (
    declared.some((type) => hasTransactionType(type, module, scope.root)) ||
    [...reexports, ...forwarded].some((specifier) => isFromClient(specifier, module, scope.root))
  );
}

/**
 * Whether a file imports a client that has no transaction object, such as node-rdkafka. There, every send of
 * a transactional producer belongs to a transaction.
 */
const importsClientWithoutHandles = (file: string, root: string): boolean =>
  scanFile(file).imports.some(({ specifier }) => {
    const target = resolveSpecifier(specifier, file, root);
    const client = moduleShapeOf(target.kind === 'package' ? target.name : specifier)?.client;
    return client !== undefined && profileOf(client).behaviour.operationsOn === 'producer';
  });

const reachesClientWithoutHandles = perScope(({ root }) =>
  reachability(
    (file: string) => dependenciesOf(file, root),
    (file) => importsClientWithoutHandles(file, root),
  ),
);

/**
 * A test of whether a file or one of its dependencies begins a transaction in which other files can send. The
 * usual `publish(records)` does not, unlike `withTransaction(callback)`.
 */
export const sharesTransaction = perScope((scope) =>
  reachability(
    (file: string) => dependenciesOf(file, scope.root),
    (file) => {
      if (!isTransactionFile(file, scope.root)) return false;
      const module = loadModule(file, scope.parser);
      return !module || reachesClientWithoutHandles(scope)(file) || !exposureOf(module, scope).isPrivate;
    },
  ),
);

/** A test of whether a file or one of its dependencies exposes a transaction. */
export const exposesTransaction = perScope((scope) => {
  const { root, parser } = scope;
  const next = (file: string): readonly string[] => dependenciesOf(file, root);
  return reachability(next, (file) => {
    const isCandidate =
      mayExpose(file, root) || (sharesTransaction(scope)(file) && runsTransaction(scope)(file));
    if (!isCandidate) return false;

    // With a client that has no transaction object, the producer is the transaction. But it may not be
    // transactional, so the file or an importer must also seem to use transactions.
    if (
      reachesClientWithoutHandles(scope)(file) &&
      [file, ...importersOf(file, root)].some((other) => isTransactionFile(other, root))
    ) {
      return true;
    }
    const module = loadModule(file, parser);
    return !module || declaresTransaction(module, scope) || exposureOf(module, scope).isKept;
  });
});

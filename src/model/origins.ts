import { DeclaredTypes } from './declared-types.js';
import { madeFor, itemAt, keptUnder } from './factories.js';
import { assignedTo, handedOnBy, poolOf, resultAt, isProducer } from './indirect.js';
import { builtBy, isBuilder, libraryMemberOf, promisified } from './libraries.js';
import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { profileOf, type ClientId } from '../clients/index.js';
import { apiMemberOf, apiOf, moduleValue, resultOf, type ModuleLookup } from './api.js';
import { ProducerSurvey } from './producer-survey.js';
import { NO_SETTINGS, type Settings } from '../settings.js';
import { WRAPPER_CLASS, wrapperInstance, asCalled } from './wrapper-modules.js';
import { Bindings, walkOwn } from './bindings.js';
import { FileIndex } from './file-index.js';
import { memberByUse, variableByUse } from './given-as.js';
import { nativeExport, nativeGlobal, nativeMember } from './natives.js';
import { relevanceIn, type Relevance } from './relevance.js';
import {
  enclosingClass,
  isSamePlace,
  memberName,
  staticName,
  unwrapped,
  type FunctionNode,
} from './syntax.js';
import { typeExpressionOf } from './type-expression.js';
import {
  classValue,
  func,
  instance,
  iteratedOf,
  list,
  literal,
  PATTERN,
  mapOf,
  native,
  nil,
  object,
  partsOfObject,
  promise,
  undefinedValue,
  unknown,
  type Value,
  assigned,
} from './value.js';
import { Classes } from './classes.js';
import { Exports } from './exports.js';
import { MemberWrites } from './member-writes.js';
import { Callers } from './callers.js';
import { Declarations } from './declarations.js';

type Variable = TSESLint.Scope.Variable;

/** What a file says: which values are things of a client's API, by where they come from and never by their names. */
export class Origins {
  readonly bindings: Bindings;
  readonly index: FileIndex;
  readonly relevance: Relevance;
  readonly types: DeclaredTypes;
  readonly producers = new ProducerSurvey(this);
  readonly classes = new Classes(this);
  readonly exports = new Exports(this);
  readonly writes = new MemberWrites(this);
  readonly callers = new Callers(this);
  readonly declarations = new Declarations(this);
  readonly #busy = new Set<object>();
  /** The values of calls, of which a chain would otherwise be evaluated anew at each of its links. */
  readonly #values = new Map<TSESTree.Node, Value>();
  /** How often a value was asked for while it was being made. */
  #circles = 0;
  readonly #variables = new Map<Variable, Value>();
  /**
   * Asked for the value of an expression, a declared name or a type's name that the text does not explain (the type checker's
   * turn); `id` names the value where the node does not.
   */
  lastResort: ((node: TSESTree.Node, id?: string) => Value | undefined) | undefined;

  constructor(
    readonly sourceCode: Readonly<TSESLint.SourceCode>,
    readonly lookup: ModuleLookup,
    readonly settings: Settings = NO_SETTINGS,
  ) {
    this.bindings = new Bindings(sourceCode);
    this.index = new FileIndex(sourceCode);
    this.types = new DeclaredTypes(this);
    this.#survey();
    // What a file does not tell of a value, the type checker may.
    const isForeign = settings.types ? (): boolean => false : (name: TSESTree.Node) => this.#isForeign(name);
    this.relevance = relevanceIn(this.index, sourceCode.text, isForeign);
  }

  /** Whether a member is one of what a function is given, of which the file says nothing: `reply.code(200).send()`. */
  #isForeign(name: TSESTree.Node): boolean {
    if (name.parent?.type !== T.MemberExpression || name.parent.property !== name) return false;
    let of: TSESTree.Node = unwrapped(name.parent.object);
    while (of.type === T.MemberExpression || of.type === T.CallExpression)
      of = unwrapped(of.type === T.MemberExpression ? of.object : of.callee);
    const variable = this.bindings.variableOf(of);
    return (
      variable !== undefined &&
      (variable.defs[0]?.type as string | undefined) === 'Parameter' &&
      this.variableValue(variable).kind === 'unknown'
    );
  }

  #survey(): void {
    this.classes.survey();
    this.exports.survey();
    for (const node of this.index.modules)
      if (node.type === T.ImportDeclaration) this.#noteClient(node.source.value);
    for (const { parent } of this.index.names.get('require') ?? []) {
      const [source] = parent?.type === T.CallExpression ? parent.arguments : [];
      if (source?.type === T.Literal) this.#noteClient(String(source.value));
    }
  }

  readonly #clients = new Set<ClientId>();
  #noteClient(specifier: string): void {
    const found = this.lookup(specifier);
    if (found) this.#clients.add(found.client);
  }

  /**
   * The producer that a call makes on a value out of view, by its form: the file imports a client, and the call gives that client's
   * factory the client's own key of the transactional id.
   */
  producerByForm(node: TSESTree.CallExpression): Value | undefined {
    const callee = unwrapped(node.callee);
    const config = node.arguments[0] && this.bindings.spelledOut(node.arguments[0]);
    const name = callee.type === T.MemberExpression ? memberName(callee) : undefined;
    if (name === undefined || config?.type !== T.ObjectExpression) return undefined;
    for (const client of this.#clients) {
      const { types, transactional } = profileOf(client);
      for (const type of Object.values(types)) {
        const factory = type.kind === 'kafka' ? type.members[name] : undefined;
        if (factory?.is !== 'method' || factory.operation !== 'create' || factory.returns === undefined)
          continue;
        if (!transactional.idKeys.some((path) => hasKey(config, path))) continue;
        return apiOf(client, factory.returns, this.bindings.idOf(node));
      }
    }
    return undefined;
  }

  /** What an expression is, whatever path the program took to it. */
  valueOf(node: TSESTree.Node): Value {
    const known = this.#values.get(node);
    if (known) return known;
    if (node.type === T.Literal) {
      const value = this.#valueOf(node);
      this.#values.set(node, value);
      return value;
    }
    if (this.#busy.has(node)) {
      this.#circles++;
      return this.#opaque(node);
    }
    this.#busy.add(node);
    const circles = this.#circles;
    try {
      const value = this.#valueOf(node);
      // What was cut short by a circle is another thing from where the circle is entered.
      if (circles === this.#circles && node.type === T.CallExpression) this.#values.set(node, value);
      return value;
    } finally {
      this.#busy.delete(node);
    }
  }

  #opaque(node: TSESTree.Node): Value {
    return unknown(`@${this.bindings.idOf(node)}`);
  }

  #valueOf(raw: TSESTree.Node): Value {
    const node = unwrapped(raw);
    if (raw !== node && (raw.type === T.TSAsExpression || raw.type === T.TSTypeAssertion)) {
      const inner = this.valueOf(node);
      if (inner.kind !== 'unknown') return inner;
      return this.types.valueOf(typeExpressionOf(raw.typeAnnotation), `@${this.bindings.idOf(raw)}`) ?? inner;
    }
    switch (node.type) {
      case T.Literal:
        return node.value === null
          ? 'regex' in node
            ? this.#opaque(node)
            : nil(null)
          : typeof node.value === 'object'
            ? unknown(`${PATTERN}${this.bindings.idOf(node)}`)
            : literal(node.value, { node });
      case T.TemplateLiteral:
        return node.expressions.length === 0
          ? literal(node.quasis[0]?.value.cooked ?? '', { node })
          : this.#opaque(node);
      case T.Identifier: {
        const variable = this.bindings.variableOf(node);
        if (variable && variable.defs.length > 0) return this.variableValue(variable);
        return this.globalValue(node.name);
      }
      case T.ThisExpression: {
        const owner = this.classes.constructorAround(node);
        if (owner) return instance(owner, `this:${this.bindings.idOf(owner)}`);
        return this.types.thisAt(node) ?? this.#opaque(node);
      }
      case T.MemberExpression: {
        const name = memberName(node);
        const owner = this.valueOf(node.object);
        if (name === undefined)
          return owner.kind === 'list' ? this.anyOf(owner.items, node) : this.#opaque(node);
        return (
          this.memberOf(owner, name) ??
          this.exports.exportedAs(node) ??
          assignedTo(this, node) ??
          memberByUse(this, node) ??
          this.#explained(node)
        );
      }
      case T.AwaitExpression: {
        const inner = this.valueOf(node.argument);
        return inner.kind === 'promise' ? inner.value : inner;
      }
      case T.ConditionalExpression:
        return this.anyOf([this.valueOf(node.consequent), this.valueOf(node.alternate)], node);
      case T.LogicalExpression:
        return this.anyOf([this.valueOf(node.left), this.valueOf(node.right)], node);
      case T.AssignmentExpression:
        return this.valueOf(node.right);
      case T.SequenceExpression:
        return this.valueOf(node.expressions.at(-1) as TSESTree.Expression);
      case T.FunctionDeclaration:
      case T.FunctionExpression:
      case T.ArrowFunctionExpression:
        return this.functionValue(node);
      case T.ClassDeclaration:
      case T.ClassExpression:
        return classValue(node, this.bindings.idOf(node));
      case T.ObjectExpression: {
        const fields = new Map<string, Value>();
        let open = false;
        for (const property of node.properties) {
          if (property.type === T.SpreadElement) {
            const spread = this.valueOf(property.argument);
            if (spread.kind === 'object') for (const [name, value] of spread.fields) fields.set(name, value);
            if (spread.kind !== 'object' || spread.open) open = true;
            continue;
          }
          const name = this.keyOf(property);
          if (name === undefined) open = true;
          else if (property.kind === 'get') fields.set(name, this.returned(property.value as FunctionNode));
          else fields.set(name, this.valueOf(property.value));
        }
        return object(`@${this.bindings.idOf(node)}`, fields, open);
      }
      case T.ArrayExpression:
        return this.#listOf(node);
      case T.NewExpression: {
        const callee = this.valueOf(node.callee);
        if (callee.kind === 'member' && callee.member.is === 'class') {
          return apiOf(callee.client, callee.member.constructs, this.bindings.idOf(node));
        }
        if (callee.kind === 'class') return instance(callee.node, `new:${this.bindings.idOf(node)}`);
        if (callee.kind === 'function' && this.classes.hasPrototype(callee.node)) {
          return instance(callee.node, `new:${this.bindings.idOf(node)}`);
        }
        if (callee.kind === 'native' && callee.name === WRAPPER_CLASS)
          return (
            wrapperInstance(callee, this.lookup, `new:${this.bindings.idOf(node)}`) ?? this.#opaque(node)
          );
        if (callee.kind === 'native' && /^(Weak)?(Set|Map)$/.test(callee.name)) {
          const from = node.arguments[0] ? this.valueOf(node.arguments[0]) : undefined;
          const isMap = callee.name.endsWith('Map');
          if (from?.kind !== 'list') {
            // What the file itself puts into it tells more than its type.
            const isFilled = this.index.names.has(isMap ? 'set' : 'add');
            const type = node.typeArguments?.params[isMap ? 1 : 0];
            const item = this.types.valueOf(typeExpressionOf(type), `item:${this.bindings.idOf(node)}`);
            const typed = { ...list(item ? [item] : [], true), entries: isMap };
            return isFilled ? this.types.filled({ ...list([], true), entries: isMap }, typed) : typed;
          }
          return isMap && from.entries !== true ? mapOf(from) : from;
        }
        return this.types.madeBy(node) ?? this.#explained(node);
      }
      case T.ImportExpression: {
        const source = node.source.type === T.Literal ? String(node.source.value) : undefined;
        const known = source === undefined ? undefined : nativeExport(source, '*');
        const found =
          source === undefined
            ? undefined
            : (moduleValue(source, 'namespace', this.lookup) ??
              (known === undefined ? undefined : native(known)));
        return found ? promise(true, found) : this.#opaque(node);
      }
      case T.CallExpression:
        return this.#callResult(node);
      default:
        return this.#opaque(node);
    }
  }

  /** The name of an object literal's property: as it is written, or the constant that it is computed of, `[ErrorCodes.ERR__FENCED]`. */
  keyOf({ key, computed }: TSESTree.Property): string | undefined {
    const constant = computed ? this.valueOf(key) : undefined;
    return staticName(key, computed) ?? (constant?.kind === 'literal' ? String(constant.value) : undefined);
  }

  #listOf({ elements }: TSESTree.ArrayExpression): Value {
    const items: Value[] = [];
    let many = false;
    for (const element of elements) {
      if (!element) continue;
      const value = this.valueOf(element.type === T.SpreadElement ? element.argument : element);
      if (element.type !== T.SpreadElement) items.push(value);
      else {
        if (value.kind === 'list') items.push(...iteratedOf(value));
        if (value.kind !== 'list' || value.many) many = true;
      }
    }
    return list(items, many);
  }

  #explained(node: TSESTree.Node): Value {
    return this.lastResort?.(node) ?? this.#opaque(node);
  }

  /** A global by its name. */
  globalValue(name: string): Value {
    if (name === 'undefined') return undefinedValue;
    const known = nativeGlobal(name);
    return known === undefined ? unknown(name) : native(known);
  }

  /** A function of the file as a value. */
  functionValue(node: FunctionNode): Value {
    return func(node, this.bindings.idOf(node));
  }

  /** The most telling of several possible values. An object keeps what no other one says otherwise, and a list may have any number of items. */
  anyOf(values: readonly Value[], node: TSESTree.Node): Value {
    const telling = values.find((v) => v.kind !== 'unknown' && v.kind !== 'nil' && v.kind !== 'literal');
    if (!telling) {
      const known = values.filter((v) => v.kind !== 'nil');
      const [first] = known;
      if (known.length === 1 && values.length === 1 && first) return first;
      return this.#explained(node);
    }
    if (telling.kind === 'api' && values.some((v) => v.kind === 'nil' || v.kind === 'unknown')) {
      return { ...telling, maybe: true, key: `${telling.key}?` };
    }
    const others = values.filter(({ kind, key }) => kind !== 'nil' && key !== telling.key);
    if (others.length === 0) return telling;
    // One that does nothing stands in for the real one: `isTest ? () => {} : report`.
    if (telling.kind === 'function')
      return isEmptyFunction(telling.node)
        ? (others.find(({ kind }) => kind === 'function') ?? telling)
        : telling;
    if (telling.kind !== 'object') return this.writes.changeable(telling);
    const isAgreed = (name: string, { kind, key }: Value): boolean =>
      (kind !== 'literal' && kind !== 'nil') ||
      others.every((other) => other.kind !== 'object' || other.fields.get(name)?.key === key);
    return object(telling.text, new Map([...telling.fields].filter((field) => isAgreed(...field))), true);
  }

  #callResult(node: TSESTree.CallExpression): Value {
    const calleeNode = unwrapped(node.callee);
    const callee = this.valueOf(calleeNode);
    const id = this.bindings.idOf(node);
    switch (callee.kind) {
      case 'member':
        if (callee.member.is === 'method') {
          const result = resultOf(callee, callee.member, id);
          return callee.member.style === 'promise' || callee.member.style === 'either' || callee.promisified
            ? promise(true, result)
            : result;
        }
        if (callee.member.is === 'class' && callee.member.isDecorator === true)
          return apiOf(callee.client, callee.member.constructs, id, { shared: true });
        return this.#explained(node);
      case 'function':
        return this.#keptUnder(madeFor(this, resultAt(this, callee.node, node), node), node);
      case 'native': {
        const first = node.arguments[0];
        if (callee.name === 'returns') return callee.args[0] ?? this.#opaque(node);
        if (callee.name === 'require' && first?.type === T.Literal)
          return asCalled(this, this.required(String(first.value)), node) ?? this.#opaque(node);
        const pool = callee.name === 'pool' && first ? poolOf(this, first) : undefined;
        if (pool) return pool;
        if (callee.name === 'createRequire') return native('require');
        if (callee.name === 'promisifyAll' && first) return this.valueOf(first);
        if (callee.name === 'promisify' && first)
          return promisified(this.valueOf(first)) ?? this.#opaque(node);
        if (
          (callee.name === 'Promise.resolve' ||
            callee.name === 'Object.freeze' ||
            callee.name === 'Object.seal') &&
          first
        ) {
          return this.valueOf(first);
        }
        if (callee.name === 'Object.assign' && first)
          return assigned(
            this.valueOf(first),
            node.arguments.slice(1).map((given) => this.valueOf(given)),
          );
        if (first && /^Object\.(keys|values|entries)$/.test(callee.name)) {
          const parts = partsOfObject(callee.name, this.valueOf(first));
          if (parts) return parts;
        }
        const made = callee.name === 'Array.from' ? node.arguments[1] : undefined;
        const maker = made && this.valueOf(made);
        if (maker?.kind === 'function') return list([this.returned(maker.node)], true);
        if (isBuilder(callee))
          return (
            builtBy(
              callee,
              node.arguments.map((a) => this.valueOf(a)),
              node,
            ) ?? this.#opaque(node)
          );
        break;
      }
      default:
    }
    if (calleeNode.type === T.MemberExpression) {
      const name = memberName(calleeNode);
      const owner = this.valueOf(calleeNode.object);
      if (name === 'bind') return owner;
      if (owner.kind === 'list') {
        if (name === 'get' || name === 'at' || name === 'pop' || name === 'shift' || name === 'find') {
          const items = [...this.storedIn(calleeNode.object), ...owner.items, undefinedValue];
          return this.#keptUnder(this.anyOf(items, node), node);
        }
        if (name === 'values' || name === 'filter' || name === 'slice') return owner;
      }
      const [mapper] = node.arguments;
      if (name === 'map' && mapper) {
        const fn = this.valueOf(mapper);
        if (fn.kind === 'function') return list([this.returned(fn.node)], true);
      }
      if (name === 'freeze' && node.arguments[0]) return this.valueOf(node.arguments[0]);
    }
    return (
      this.producerByForm(node) ??
      handedOnBy(this, node) ??
      this.types.lookedUp(node) ??
      this.types.madeBy(node) ??
      this.#explained(node)
    );
  }

  #keptUnder(value: Value, call: TSESTree.CallExpression): Value {
    const [first] = call.arguments;
    const key = first && isProducer(value) ? this.valueOf(first) : undefined;
    // The text alone does not say whether another key is the same one each time.
    return key?.kind === 'literal' ? keptUnder(this, value, call, key) : value;
  }

  /** A function that was made when the one around it was called before: what it has captured is another call's. */
  #ofAnotherCall(value: Value): Value {
    if (value.kind !== 'function' || value.captured.size > 0) return value;
    const captured = this.bindings
      .capturedBy(value.node)
      .map((variable): [Variable, Value] => [variable, unknown(`earlier ${variable.name}`)]);
    return captured.length === 0
      ? value
      : func(value.node, this.bindings.idOf(value.node), { self: value.self, captured: new Map(captured) });
  }

  /** What is put into a map, set or array held in a variable or field: the arguments of its `set`, `add` and `push` calls. */
  storedIn(holder: TSESTree.Node): Value[] {
    const values: Value[] = [];
    const target = unwrapped(holder);
    const collect = (reference: TSESTree.Node): void => {
      let at: TSESTree.Node = reference;
      while (at.parent && unwrapped(at.parent) === at) at = at.parent;
      const access = at.parent;
      if (access?.type !== T.MemberExpression || access.object !== at) return;
      const name = memberName(access);
      const call = access.parent;
      if (call.type !== T.CallExpression || call.callee !== access) return;
      const stored =
        name === 'set'
          ? call.arguments[1]
          : name === 'add' || name === 'push' || name === 'unshift'
            ? call.arguments[0]
            : undefined;
      if (stored) values.push(this.#ofAnotherCall(this.valueOf(stored)));
    };
    if (target.type === T.Identifier) {
      for (const reference of this.bindings.variableOf(target)?.references ?? [])
        collect(reference.identifier);
    } else if (target.type === T.MemberExpression && target.object.type === T.ThisExpression) {
      const owner = enclosingClass(target);
      const name = memberName(target);
      for (const { parent: node } of owner && name !== undefined
        ? (this.index.names.get(name.replace(/^#/, '')) ?? [])
        : [])
        if (node?.type === T.MemberExpression && isSamePlace(node, target) && enclosingClass(node) === owner)
          collect(node);
    }
    return values;
  }

  /** A module required or imported as a whole. */
  required(specifier: string): Value | undefined {
    const client = moduleValue(specifier, 'namespace', this.lookup);
    if (client) return client;
    const known = nativeExport(specifier, 'default') ?? nativeExport(specifier, '*');
    return known === undefined ? undefined : native(known);
  }

  /** What a call of a function of the file gives. */
  returned(fn: FunctionNode): Value {
    if (this.#busy.has(fn)) {
      this.#circles++;
      return this.#opaque(fn);
    }
    this.#busy.add(fn);
    try {
      const tagged = this.types.resultOf(fn);
      const values: Value[] = [];
      if (fn.body.type !== T.BlockStatement) values.push(this.valueOf(fn.body));
      else {
        walkOwn(fn.body, this.sourceCode.visitorKeys, (node) => {
          if (node.type === T.ReturnStatement && node.argument) values.push(this.valueOf(node.argument));
        });
      }
      const result = this.anyOf(values, fn);
      if (result.kind === 'unknown' && tagged) return tagged;
      if (!fn.async) return result;
      return result.kind === 'promise' ? result : promise(true, result);
    } finally {
      this.#busy.delete(fn);
    }
  }

  /** What `owner.name` is, or undefined where the text does not say. */
  memberOf(owner: Value, name: string): Value | undefined {
    switch (owner.kind) {
      case 'api':
      case 'member':
        return apiMemberOf(owner, name);
      case 'object':
        return owner.fields.get(name) ?? (owner.open ? undefined : undefinedValue);
      case 'instance':
        return this.classes.fieldValue(owner.node, name);
      case 'class':
        return this.classes.staticMember(owner.node, name);
      case 'native': {
        const known = owner.args.length === 0 ? nativeMember(owner.name, name) : undefined;
        return known === undefined ? libraryMemberOf(owner, name) : native(known);
      }
      case 'list':
        return /^\d+$/.test(name) && (!owner.many || owner.items.some(isProducer))
          ? itemAt(owner, Number(name))
          : undefined;
      default:
        return undefined;
    }
  }

  /** What a variable holds, whenever it is read. */
  variableValue(variable: Variable): Value {
    const known = this.#variables.get(variable);
    if (known) return known;
    if (this.#busy.has(variable)) {
      this.#circles++;
      return unknown(variable.name);
    }
    this.#busy.add(variable);
    try {
      const declared = this.declarations.declaredValue(variable);
      const value = (declared.kind === 'unknown' ? variableByUse(this, variable) : undefined) ?? declared;
      this.#variables.set(variable, value);
      return value;
    } finally {
      this.#busy.delete(variable);
    }
  }
}

/** Whether an object literal has a key, or a path of keys in object literals. */
function hasKey(object: TSESTree.ObjectExpression, [head, ...rest]: readonly string[]): boolean {
  for (const property of object.properties) {
    if (property.type !== T.Property || staticName(property.key, property.computed) !== head) continue;
    return rest.length === 0 || (property.value.type === T.ObjectExpression && hasKey(property.value, rest));
  }
  return false;
}

const isEmptyFunction = ({ body }: FunctionNode): boolean =>
  body.type === T.BlockStatement && body.body.length === 0;

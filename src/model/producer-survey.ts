import { AST_NODE_TYPES as T, type TSESTree, type TSESLint } from '@typescript-eslint/utils';
import { profileOf } from '../clients/index.js';
import { oncePer } from '../memo.js';
import { apiMemberOf } from './api.js';
import { creationIdOf } from './factories.js';
import type { Origins } from './origins.js';
import { isRecorder } from './sinks.js';
import {
  isFunction,
  memberName,
  unwrapped,
  enclosingFunction,
  spelledPath,
  wrapped,
  lastNameOf,
} from './syntax.js';
import type { Value } from './value.js';

/** Where a file makes its producers, and where it begins and ends their transactions, whatever leads there. Made when first asked. */
export class ProducerSurvey {
  readonly #givenBy = new Map<string, TSESTree.CallExpression | TSESTree.NewExpression>();
  #made: Map<string, TSESTree.Node> | undefined;
  #ended: Map<string, TSESTree.Node[]> | undefined;
  readonly #begun = new Set<string>();

  constructor(private readonly origins: Origins) {}

  #surveyProducers(): void {
    this.#made = new Map<string, TSESTree.Node>();
    this.#ended = new Map<string, TSESTree.Node[]>();
    const ofUnknown: (TSESTree.CallExpression | TSESTree.NewExpression)[] = [];
    for (const node of this.origins.index.calls) {
      if (!this.#mayConcernProducer(node)) continue;
      const value = this.origins.valueOf(node);
      const given = value.kind === 'promise' ? value.value : value;
      if (given.kind === 'api' && given.id === this.origins.bindings.idOf(node)) {
        this.#givenBy.set(given.id, node);
        if (given === value) this.#made.set(given.id, node);
      }
      const callee = unwrapped(node.callee);
      if (callee.type !== T.MemberExpression && callee.type !== T.Identifier) continue;
      const called = this.origins.valueOf(callee);
      if (called.kind === 'unknown') ofUnknown.push(node);
      this.#surveyCall(node, called);
    }
    for (const node of ofUnknown) this.#surveyFilled(node);
  }

  /** Notes what a call does to a producer. */
  #surveyCall(node: TSESTree.Node, called: Value | undefined): void {
    if (called?.kind !== 'member' || called.member.is !== 'method' || !called.owner) return;
    const { operation } = called.member;
    const id = creationIdOf(called.owner.id);
    // A connect initialises transactions only on a producer with a transactional id.
    const isInit = operation === 'init' && profileOf(called.client).behaviour.initialisedBy !== 'connect';
    if (isInit || operation === 'begin' || operation === 'commit' || operation === 'abort')
      this.#begun.add(id);
    if (operation === 'abort' || operation === 'close')
      this.#ended?.set(id, [...(this.#ended.get(id) ?? []), node]);
  }

  /** Notes what `this.name()` does where the class takes its producer's methods over by their names, in a loop. */
  #surveyFilled(node: TSESTree.CallExpression | TSESTree.NewExpression): void {
    const callee = unwrapped(node.callee);
    if (callee.type !== T.MemberExpression || callee.object.type !== T.ThisExpression) return;
    const owner = this.origins.classes.constructorAround(node);
    const name = memberName(callee);
    if (!owner || name === undefined || !this.origins.classes.filledByKey.has(owner)) return;
    for (const [, made] of this.#made ?? []) {
      const value =
        this.origins.classes.constructorAround(made) === owner ? this.origins.valueOf(made) : undefined;
      if (value?.kind === 'api') this.#surveyCall(node, apiMemberOf(value, name));
    }
  }

  /** Whether a call may make a producer or do an operation: it makes an instance, or its callee has a name by which that is done. */
  #mayConcernProducer({ type, callee }: TSESTree.CallExpression | TSESTree.NewExpression): boolean {
    if (type === T.NewExpression || this.origins.settings.modules.length > 0 || this.origins.lastResort)
      return true;
    const called = unwrapped(callee);
    const name = lastNameOf(called);
    return name === undefined || this.origins.relevance.names.has(name.replace(/^#/, ''));
  }

  /** The things of a client's API that calls in the file give. */
  created(): Iterable<string> {
    if (!this.#made) this.#surveyProducers();
    return this.#givenBy.keys();
  }

  /** The call or `new` in the file that gives a thing of a client's API, awaited or not. */
  creationOf(thing: string): TSESTree.CallExpression | TSESTree.NewExpression | undefined {
    const id = creationIdOf(thing);
    const node = this.origins.bindings.thingOf(id) as Partial<TSESTree.Node> | undefined;
    if (node?.type !== T.CallExpression && node?.type !== T.NewExpression) return undefined;
    const value = this.origins.valueOf(node as TSESTree.CallExpression | TSESTree.NewExpression);
    const given = value.kind === 'promise' ? value.value : value;
    return given.kind === 'api' && given.id === id
      ? (node as TSESTree.CallExpression | TSESTree.NewExpression)
      : undefined;
  }

  /** Where a producer of the file is made, or undefined when it comes from elsewhere or is exported. */
  madeAt(producer: string): TSESTree.Node | undefined {
    if (!this.#made) this.#surveyProducers();
    const node = this.#made?.get(creationIdOf(producer));
    if (!node) return undefined;
    // A producer that the file hands out has a holder out of view.
    for (let at: TSESTree.Node | undefined = node.parent; at; at = at.parent) {
      if (at.type === T.VariableDeclarator) {
        const variable = at.id.type === T.Identifier ? this.origins.bindings.variableOf(at.id) : undefined;
        return variable && isHandedOut(variable, this.origins) ? undefined : node;
      }
      if (isFunction(at) || at.type === T.ReturnStatement) return undefined;
      if (at.type === T.AssignmentExpression || at.type === T.PropertyDefinition) return node;
    }
    return node;
  }

  /** Whether the file begins or ends transactions of a producer somewhere. */
  begins(producer: string): boolean {
    if (!this.#made) this.#surveyProducers();
    return this.#begun.has(creationIdOf(producer));
  }

  /** The calls in the file that abort a producer's transaction or close it. */
  enders(producer: string): readonly TSESTree.Node[] {
    if (!this.#ended) this.#surveyProducers();
    return this.#ended?.get(creationIdOf(producer)) ?? [];
  }
}

/** Whether code out of view can come by what a variable of the file holds. */
const isHandedOut = oncePer(
  (variable: TSESLint.Scope.Variable, origins: Origins): boolean =>
    origins.exports.isExported(variable) ||
    (!origins.bindings.isLocal(variable) &&
      variable.references.some((use) => use.isRead() && goesOut(origins, use.identifier))),
);

/** Whether a value is exported, returned to outside, stored, or given away for good where it stands, alone or inside of something. */
function goesOut(origins: Origins, value: TSESTree.Node): boolean {
  const { parent } = wrapped(value);
  switch (parent?.type) {
    case T.Property:
    case T.ObjectExpression:
    case T.ArrayExpression:
      return goesOut(origins, parent);
    // Which of its methods are taken by computed names, and who calls them, is not followed.
    case T.MemberExpression:
      return parent.object === wrapped(value) && memberName(parent) === undefined;
    case T.VariableDeclarator: {
      const variable = origins.bindings.variableOf(parent.id);
      return variable !== undefined && origins.exports.isExported(variable);
    }
    case T.AssignmentExpression:
      return (
        parent.left.type === T.MemberExpression &&
        /^(unknown|native)$/.test(origins.valueOf(parent.left.object).kind)
      );
    case T.ReturnStatement:
    case T.ArrowFunctionExpression: {
      const fn = enclosingFunction(value);
      return fn !== undefined && fn.parent.type !== T.CallExpression && !origins.callers.callsOf(fn);
    }
    case T.CallExpression: {
      const path = spelledPath(parent.callee);
      return (
        !BORROWING.test(path.at(-1) ?? '') &&
        !isRecorder(path, origins.settings) &&
        origins.valueOf(parent.callee).kind === 'unknown'
      );
    }
    default:
      return false;
  }
}

/** Functions of the platform that get a producer and do nothing of their own with it. */
const BORROWING = /^(bind|call|apply|on|once|resolve)$/;

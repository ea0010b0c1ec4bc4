import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { isExhaustive } from '../model/exhaustive.js';
import { isFunction, isOnceGuard, memberName, unwrapped, enclosingFunction } from '../model/syntax.js';
import {
  type Value,
  classValue,
  debtOf,
  errorsIn,
  isContinued,
  undefinedValue,
  union,
  unknown,
  type Unknown,
  native,
} from '../model/value.js';
import { declared } from './buffers.js';
import { equal } from './comparisons.js';
import { branch, condition } from './conditions.js';
import { flaggedIn, traced } from './dependence.js';
import { disposed, isUsing, withHolders } from './disposal.js';
import { evaluate } from './expressions.js';
import { tryStatement } from './handlers.js';
import { givenToField } from './instances.js';
import type { Interpreter, Variable } from './interpreter.js';
import { lostRejection } from './leaving.js';
import { loop } from './loops.js';
import { isOptional, toldBy } from './optional.js';
import {
  type Outcome,
  chain,
  merged,
  thrown,
  valued,
  isNormal,
  FEW,
  flatMapped,
  inState,
} from './outcome.js';
import { bind } from './patterns.js';
import { oncePerState } from './repeats.js';
import { report } from './reports.js';
import { rejoined, reunited } from './reunion.js';
import { contains } from './sites.js';
import type { State } from './state.js';
import { escape } from './unseen-calls.js';

/** Executes statements one after the other. */
export function block(
  it: Interpreter,
  statements: readonly TSESTree.Node[],
  state: State,
): readonly Outcome[] {
  let outcomes: readonly Outcome[] = [valued(state, undefinedValue)];
  // Where many ways have left the block they are set aside, or each further statement would go through all of them.
  const left: (readonly Outcome[])[] = [];
  for (const [index, next] of statements.entries()) {
    if (!outcomes.some(isNormal)) break;
    if (outcomes.length > FEW) {
      left.push(outcomes.filter((o) => !isNormal(o)));
      outcomes = outcomes.filter(isNormal);
    }
    const ways = outcomes.length;
    outcomes = chain(outcomes, (s) => statement(it, next, s));
    // A condition has joined what came of each way before it, but not what came of different ones.
    if (next.type === T.IfStatement && ways > 1 && outcomes.length > ways) outcomes = reunited(outcomes);
    if (isUsing(next)) {
      outcomes = chain(outcomes, (s) => disposed(it, next, block(it, statements.slice(index + 1), s)));
      break;
    }
  }
  return left.length === 0 ? outcomes : merged(outcomes.concat(...left.reverse()));
}

/** The variables that end with a block and that no inner function can still change. */
function endingWith(it: Interpreter, node: TSESTree.Node): readonly Variable[] {
  let known = it.endingWith.get(node);
  if (!known) {
    const { bindings } = it.origins;
    const scope = it.sourceCode.scopeManager?.acquire(node);
    known =
      scope && !isFunction(scope.block)
        ? scope.variables.filter((v) => !(bindings.isCaptured(v) && bindings.isChanged(v)))
        : [];
    it.endingWith.set(node, known);
  }
  return known;
}

export function leaving(
  it: Interpreter,
  node: TSESTree.Node,
  outcomes: readonly Outcome[],
): readonly Outcome[] {
  const ending = endingWith(it, node);
  if (ending.length === 0) return outcomes;
  return merged(outcomes.map((o) => inState(o, o.state.without(ending))));
}

export const statement = (it: Interpreter, node: TSESTree.Node, state: State): readonly Outcome[] =>
  oncePerState(it, node, state, execute);

function execute(it: Interpreter, node: TSESTree.Node, state: State): readonly Outcome[] {
  it.step();
  if (it.courses) it.frame.at = node;
  switch (node.type) {
    case T.ExpressionStatement:
      return chain(evaluate(it, node.expression, state), (s, v) => {
        // What is assigned is kept.
        if (node.expression.type === T.AssignmentExpression || isSideChain(it, node.expression))
          return [valued(s, undefinedValue)];
        // What a timer or an emitter calls has nobody who takes what it leaves to itself.
        if (it.frame.fn && it.calledLater.has(it.frame.fn)) lostRejection(it, s, v, node.expression);
        return [valued(dropped(it, s, v, node.expression), undefinedValue)];
      });
    case T.VariableDeclaration: {
      // What is only declared has its value elsewhere.
      if (node.declare) return [valued(state, undefinedValue)];
      let outcomes: readonly Outcome[] = [valued(state, undefinedValue)];
      for (const declarator of node.declarations) {
        outcomes = chain(outcomes, (s) => {
          if (!declarator.init) {
            return declarator.id.type === T.Identifier && node.kind !== 'var'
              ? bind(it, declarator.id, undefinedValue, s)
              : [valued(s, undefinedValue)];
          }
          return chain(evaluate(it, declarator.init, s), (after, v) =>
            bind(it, declarator.id, declared(it, node, v), after),
          );
        });
      }
      if (isUsing(node))
        return outcomes.map((o) => (o.how === 'value' ? { ...o, state: withHolders(it, node, o.state) } : o));
      return outcomes;
    }
    case T.FunctionDeclaration:
    case T.EmptyStatement:
    case T.TSTypeAliasDeclaration:
    case T.TSInterfaceDeclaration:
    case T.ImportDeclaration:
    case T.ExportAllDeclaration:
    case T.DebuggerStatement:
      return [valued(state, undefinedValue)];
    case T.ClassDeclaration:
      return classBody(it, node, state);
    case T.BlockStatement:
    case T.StaticBlock:
    case T.TSModuleBlock:
      return leaving(it, node, block(it, node.body, state));
    case T.Program:
      return block(it, node.body, state);
    case T.IfStatement:
      return ifStatement(it, node, state);
    case T.ReturnStatement: {
      if (!node.argument) return [{ how: 'return', state, value: undefinedValue, label: undefined }];
      return returning(it, node.argument, state, node);
    }
    case T.ThrowStatement:
      return chain(evaluate(it, node.argument, state), (s, v) => [
        thrown(it.courses?.told(it, s, errorsIn(v), 'throws', node) ?? s, v),
      ]);
    case T.BreakStatement:
      return [{ how: 'break', state, value: undefinedValue, label: node.label?.name }];
    case T.ContinueStatement:
      return [{ how: 'continue', state, value: undefinedValue, label: node.label?.name }];
    case T.LabeledStatement: {
      const outcomes = statement(it, node.body, state);
      return merged(
        outcomes.map((o) =>
          o.how === 'break' && o.label === node.label.name ? valued(o.state, undefinedValue) : o,
        ),
      );
    }
    case T.ForStatement:
    case T.WhileStatement:
    case T.DoWhileStatement:
    case T.ForOfStatement:
    case T.ForInStatement:
      return leaving(it, node, loop(it, node, state));
    case T.SwitchStatement:
      return leaving(it, node, switchStatement(it, node, state));
    case T.TryStatement:
      return tryStatement(it, node, state);
    case T.ExportNamedDeclaration:
      return node.declaration ? statement(it, node.declaration, state) : [valued(state, undefinedValue)];
    case T.ExportDefaultDeclaration:
      return isFunction(node.declaration) || node.declaration.type === T.ClassDeclaration
        ? [valued(state, undefinedValue)]
        : chain(evaluate(it, node.declaration, state), (s, v) => [valued(escape(it, s, v), undefinedValue)]);
    case T.TSExportAssignment:
      return chain(evaluate(it, node.expression, state), (s, v) => [
        valued(escape(it, s, v), undefinedValue),
      ]);
    case T.TSModuleDeclaration:
      return node.body ? statement(it, node.body, state) : [valued(state, undefinedValue)];
    default:
      return [valued(state, undefinedValue)];
  }
}

function classBody(
  it: Interpreter,
  node: TSESTree.ClassDeclaration | TSESTree.ClassExpression,
  state: State,
): readonly Outcome[] {
  const self = classValue(node, it.idOf(node));
  let outcomes: readonly Outcome[] = [valued(state, undefinedValue)];
  for (const element of node.body.body) {
    if (element.type === T.PropertyDefinition && element.static && element.value) {
      const { value } = element;
      outcomes = chain(outcomes, (s) =>
        chain(evaluate(it, value, s), (after, made) => [
          valued(givenToField(it, after, self, element, made), undefinedValue),
        ]),
      );
    }
  }
  return outcomes;
}

function ifStatement(it: Interpreter, node: TSESTree.IfStatement, state: State): readonly Outcome[] {
  const { test, consequent, alternate } = node;
  const { yes, no, thrown: failed } = condition(it, test, state);
  const isUndecided = yes.length > 0 && no.length > 0;
  // Whoever comes second finds done what the first has done: there is nothing new on that way.
  const taken = isUndecided && isOnceGuard(node) ? [] : flatMapped(yes, (s) => statement(it, consequent, s));
  const passing = !isUndecided ? no : isOptional(it, test, consequent) ? no.map((s) => toldBy(s, taken)) : no;
  const passed = flatMapped(passing, (s) =>
    alternate ? statement(it, alternate, s) : [valued(s, undefinedValue)],
  );
  return reunited([
    ...failed,
    ...rejoined(
      state,
      taken,
      isUndecided && !alternate && it.askedOfUnseen.has(test) && isExhaustive(node, it.origins) ? [] : passed,
    ),
  ]);
}

/** Returns what an expression gives. Whoever asks of what a handler has given, and cannot be answered, asks of its error. */
export function returning(
  it: Interpreter,
  expression: TSESTree.Node,
  before: State,
  at: TSESTree.Node,
): readonly Outcome[] {
  const handled = it.handledInFrame.filter((id) => it.sourceOf(id)?.table);
  return traced(it, expression, before).map((outcome) => {
    const { how, state, value } = outcome;
    if (how !== 'value') return outcome;
    const given = value.kind === 'unknown' && handled.length > 0 ? tellingOf(value, handled) : value;
    return { how: 'return', state: told(it, state, value, at), value: given, label: undefined };
  });
}

/** A value that tells of errors. Their text is never empty, so whoever asks only whether there is one judges nothing. */
function tellingOf({ text, varies, holds, judged }: Unknown, errors: readonly string[]): Value {
  const telling = unknown(text, varies, holds, union(judged, errors));
  return /^(String|`)\(|\.message$/.test(text) && judged.length === 0
    ? native('something', [telling])
    : telling;
}

/** A handler that gives its caller a value has told it something. */
function told(it: Interpreter, state: State, value: Value, node: TSESTree.Node): State {
  if (it.frame.ignored) return state;
  if (value.kind === 'nil' && value.value === undefined) return state;
  if (value.kind === 'native' && /^rxjs\.source:(EMPTY|of)$/.test(value.name))
    return told(it, state, value.args[0] ?? undefinedValue, node);
  if (value.kind === 'promise') {
    const { fulfilled, value: inner } = value;
    if (!fulfilled || (inner.kind === 'nil' && inner.value === undefined)) return state;
  }
  const given = errorsIn(value);
  const lent = it
    .inHand(state)
    .filter((id) => state.fact('error', id)?.lent === true && !isCallers(it, state, id));
  let next = it.tell(state, flaggedIn(it, state, node), 'returns', node);
  for (const id of new Set([...it.handledInFrame, ...lent]))
    next = given.includes(id) && it.frames.length > 1 ? lend(next, id) : it.tell(next, [id], 'returns', node);
  return next;
}

/** Whether an error is in the hands of a caller who has not given it to the function being executed, whose result so says nothing of it. */
function isCallers(it: Interpreter, state: State, id: string): boolean {
  const { fn, args = [] } = it.frame;
  const arrival = state.fact('error', id)?.handler;
  const caller = arrival && enclosingFunction(arrival);
  return (
    fn !== undefined &&
    caller !== undefined &&
    !contains(caller, fn) &&
    it.frames.some((frame) => frame.fn === caller) &&
    !args.some((arg) => errorsIn(arg).includes(id))
  );
}

/** A caller in view has got an error. */
export function lend(state: State, id: string): State {
  const fact = state.fact('error', id);
  return fact ? state.withFact(id, { ...fact, lent: true }) : state;
}

function switchStatement(it: Interpreter, node: TSESTree.SwitchStatement, state: State): readonly Outcome[] {
  const outcomes: Outcome[] = [];
  const run = (from: number, s: State): void => {
    let current: readonly Outcome[] = [valued(s, undefinedValue)];
    for (const clause of node.cases.slice(from)) {
      current = chain(current, (after) => block(it, clause.consequent, after));
      if (!current.some(isNormal)) break;
    }
    for (const o of current) {
      outcomes.push(o.how === 'break' && o.label === undefined ? valued(o.state, undefinedValue) : o);
    }
  };
  for (const subject of evaluate(it, node.discriminant, state)) {
    if (subject.how !== 'value') {
      outcomes.push(subject);
      continue;
    }
    let left: State[] = [subject.state];
    for (const [index, clause] of node.cases.entries()) {
      if (!clause.test) continue;
      const { test } = clause;
      const next: State[] = [];
      for (const s of left) {
        for (const o of evaluate(it, test, s)) {
          if (o.how !== 'value') {
            outcomes.push(o);
            continue;
          }
          // `switch (true)` tests each case's own truth.
          const isTrue = subject.value.kind === 'literal' && subject.value.value === true;
          const compared = isTrue
            ? [valued(o.state, o.value)]
            : equal(it, o.state, subject.value, o.value, test, test);
          for (const c of compared) {
            const { yes, no } = branch(it, c.state, c.value, isTrue ? test : clause);
            if (yes) run(index, yes);
            if (no) next.push(no);
          }
        }
      }
      left = merged(next.map((s) => valued(s, undefinedValue))).map((o) => o.state);
    }
    const fallback = node.cases.findIndex((clause) => !clause.test);
    if (subject.value.kind === 'unknown' && isExhaustive(node, it.origins)) continue;
    for (const s of left) {
      if (fallback < 0) outcomes.push(valued(s, undefinedValue));
      else run(fallback, s);
    }
  }
  return reunited(outcomes);
}

/** Whether an expression only hooks handlers onto a promise in a variable that is read elsewhere too, where it is waited for. */
export function isSideChain(it: Interpreter, node: TSESTree.Node): boolean {
  let at = unwrapped(node);
  if (at.type === T.UnaryExpression && at.operator === 'void') at = unwrapped(at.argument);
  let hooks = 0;
  while (
    at.type === T.CallExpression &&
    at.callee.type === T.MemberExpression &&
    /^(then|catch|finally)$/.test(memberName(at.callee) ?? '')
  ) {
    at = unwrapped(at.callee.object);
    hooks++;
  }
  if (hooks === 0 || at.type !== T.Identifier) return false;
  const { bindings } = it.origins;
  const isReadElsewhere = (name: TSESTree.Node | undefined): boolean =>
    name !== undefined &&
    bindings.variableOf(name)?.references.some((r) => r.isRead() && r.identifier !== name) === true;
  return isReadElsewhere(at) || isReadElsewhere(listOfItem(bindings.variableOf(at)));
}

/** The list of which a variable has one item after the other: in a `for...of`, or in what `forEach` calls. */
function listOfItem(variable: Variable | undefined): TSESTree.Node | undefined {
  const [definition] = variable?.defs ?? [];
  const loop = definition?.parent?.parent;
  if (loop?.type === T.ForOfStatement) return loop.right;
  const call = definition && isFunction(definition.node) ? definition.node.parent : undefined;
  const method = call?.type === T.CallExpression ? call.callee : undefined;
  return method?.type === T.MemberExpression && memberName(method) === 'forEach' ? method.object : undefined;
}

/** A value that nobody takes: a promise of an operation that nobody waits for. */
export function dropped(it: Interpreter, state: State, value: Value, node: TSESTree.Node): State {
  if (value.kind === 'list') {
    let next = state;
    for (const item of value.items) next = dropped(it, next, item, node);
    return next;
  }
  if (value.kind !== 'promise') return state;
  let next = state;
  for (const owed of value.owes) {
    const id = debtOf(owed);
    const debt = next.fact('debt', id);
    if (!debt) continue;
    next = next.withoutFact('debt', id);
    const transaction = next.fact('transaction', debt.transaction);
    // A chain whose handlers have gone on to the end of the transaction needs nobody to wait for it.
    if (isContinued(owed) && transaction?.state !== 'open' && transaction?.state !== 'must-abort') continue;
    report(
      it,
      next,
      'floating',
      node,
      undefined,
      { client: transaction?.client ?? 'kafkajs', operation: debt.operation, node: debt.at },
      { detail: isContinued(owed) ? 'continued' : 'dropped', related: debt.of },
    );
  }
  if (!value.fulfilled) {
    const errors = errorsIn(value.value);
    for (const id of errors) {
      const fact = next.fact('error', id);
      if (fact) next = next.withFact(id, { ...fact, surfaced: true, judged: true });
    }
    next = it.courses?.told(it, next, errors, 'unheard', node) ?? next;
  }
  return next;
}

export function distinct(states: readonly State[]): readonly State[] {
  if (states.length < 2) return states;
  return reunited(states.map((s) => valued(s, undefinedValue))).map((o) => o.state);
}

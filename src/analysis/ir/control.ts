/*
 * Lowers the transfers of control that run `finally` blocks on their way: return, break, continue, and `try`
 * itself.
 */
import type { TSESTree } from '@typescript-eslint/utils';
import { UNDEFINED, type Builder, type Enclosure } from './builder.ts';
import type { Location, Operand } from './instructions.ts';

type Finally = Extract<Enclosure, { kind: 'finally' }>;

/** Jumps into a `finally` block, and saves a value. `then` emits the code that goes on after the block. */
function runFinally(
  b: Builder,
  enclosure: Finally,
  value: Operand,
  at: Location,
  then: (value: Operand) => void,
  isReturn = false,
): void {
  b.emit({ op: 'move', to: enclosure.value, from: value, at });
  b.emit({ op: 'token', to: enclosure.token, index: enclosure.exits.push(then) - 1, isReturn, at });
  b.end({ op: 'jump', target: enclosure.body });
}

/**
 * Runs the `finally` blocks among the enclosures from index `depth` on, innermost first. Then it calls
 * `finish` to emit the jump or the return itself. `depth` is 0 only for a return.
 */
function leave(
  b: Builder,
  depth: number,
  value: Operand,
  at: Location,
  finish: (value: Operand) => void,
): void {
  const enclosure = b.enclosures.slice(depth).findLast((around) => around.kind === 'finally');
  if (!enclosure) {
    finish(value);
    return;
  }
  const leaveOuter = (saved: Operand): void => {
    leave(b, depth, saved, at, finish);
  };
  runFinally(b, enclosure, value, at, leaveOuter, depth === 0);
}

export function lowerReturn(b: Builder, result: Operand, at: Location): void {
  leave(b, 0, result, at, (value) => {
    b.end({ op: 'return', value, at });
  });
}

export function lowerJump(
  b: Builder,
  node: TSESTree.BreakStatement | TSESTree.ContinueStatement,
  isContinue: boolean,
): void {
  const index = b.enclosures.findLastIndex((around) => {
    if (around.kind !== 'target') return false;
    if (node.label) return around.labels.includes(node.label.name);
    return isContinue ? around.continueTo !== undefined : around.isImplicit;
  });
  const enclosure = b.enclosures[index];
  if (enclosure?.kind !== 'target') return;
  const target = (isContinue ? enclosure.continueTo : undefined) ?? enclosure.breakTo;
  leave(b, index + 1, UNDEFINED, b.at(node), () => {
    b.end({ op: 'jump', target });
  });
}

/** Lowers `body` with its exceptions going to `handle`, which gets the exception. */
export function lowerTryCatch(
  b: Builder,
  at: Location,
  body: () => void,
  handle: (exception: Operand) => void,
): void {
  const outer = b.handler;
  const handler = b.newBlock();
  const done = b.newBlock();
  b.handler = handler;
  b.enter();
  body();
  b.handler = outer;
  b.end({ op: 'jump', target: done }, handler);
  handle(b.value({ op: 'catch', isFinally: false, at }));
  b.enter(done);
}

/**
 * Lowers `body` and one shared copy of `finalize`; a completion register says where control goes afterwards.
 */
export function lowerTryFinally(
  b: Builder,
  at: Location,
  body: () => void,
  finalize: (pending: Operand) => void,
): void {
  const outer = b.handler;
  const handler = b.newBlock();
  const done = b.newBlock();
  const enclosure: Finally = {
    kind: 'finally',
    body: b.newBlock(),
    token: b.temporary(),
    value: b.temporary(),
    exits: [],
  };
  b.enclosures.push(enclosure);
  b.handler = handler;
  b.enter();
  body();
  b.handler = outer;
  b.enclosures.pop();

  // The body completes normally, or throws. Its returns and jumps have added their exits already.
  runFinally(b, enclosure, UNDEFINED, at, () => {
    b.end({ op: 'jump', target: done });
  });
  b.enter(handler);
  runFinally(b, enclosure, b.value({ op: 'catch', isFinally: true, at }), at, (value) => {
    b.end({ op: 'throw', value, at });
  });

  b.enter(enclosure.body);
  finalize(enclosure.value);
  const exits = enclosure.exits.map((emit) => ({ emit, block: b.newBlock() }));
  b.end({ op: 'resume', token: enclosure.token, targets: exits.map(({ block }) => block) });
  for (const { emit, block } of exits) {
    b.start(block);
    emit(enclosure.value);
  }
  b.start(done);
}

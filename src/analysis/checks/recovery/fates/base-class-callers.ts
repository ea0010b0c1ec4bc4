/*
 * Finds the method of a base class that calls an entry point. That method gets the errors and may recover,
 * so fates.ts does not count the producer as kept:
 *
 *   // worker.js
 *   export class Worker { async run() { try { await this.tick(); } catch { process.exit(1); } } }
 *   // relay.js
 *   export class Relay extends Worker { async tick() { await transact(record); } }
 */
import { contentsOf } from '../../../domain/heap.ts';
import { capturedCells } from '../../../domain/reachability.ts';
import { objectsInChainOf } from '../../../domain/prototypes.ts';
import { State } from '../../../domain/state.ts';
import type { Value } from '../../../domain/values.ts';
import { functionsIn } from '../../../engine/calls/reached-code.ts';
import type { Entry, Interpreter } from '../../../engine/interpreter.ts';
import type { IrFunction } from '../../../ir/instructions.ts';
import { relevanceOf } from '../../../selection/relevance.ts';

/** The `this` of an entry point. An arrow function in a field has captured it. */
function thisOf({ values, shared }: Interpreter, { receiver, callee }: Entry): Value | undefined {
  if (callee.kind !== 'closure' || callee.fn.kind !== 'arrow') return receiver;
  const index = [...callee.fn.captures].findIndex(({ name }) => name === 'this');
  const cell = capturedCells(values, callee)[index];
  return (cell && shared.get(cell)?.items[0]) ?? receiver;
}

/** An inherited function that mentions an exported method, and that this run may not have followed to it. */
export function callerInBaseClass(interpreter: Interpreter, entry: Entry): IrFunction | undefined {
  const { kind, callee } = entry;
  const receiver = thisOf(interpreter, entry);
  if (kind !== 'exported' || callee.kind !== 'closure') return undefined;

  const state = new State(interpreter.shared);
  const withImports = { get: (address: Value) => state.get(interpreter.force(state, address)) };
  const instance = receiver && state.get(receiver);
  // The arrow functions of a base class are fields of the instance. Those from another file count as such.
  const inheritedArrows = contentsOf(instance)
    .flatMap(functionsIn)
    .filter(({ at }) => at.file !== callee.fn.at.file);
  // With `tick = () => transact(record); step() { return this.tick(); }`, the entry point is `tick`, but the
  // base class may call `step`. So the names of an arrow function's callers count too.
  const names =
    callee.fn.kind === 'arrow'
      ? [...relevanceOf(interpreter.project.linted, [callee.fn.name ?? '']).names]
      : [callee.fn.name ?? ''];
  const isImportedOrNotExecuted = (fn: IrFunction): boolean =>
    fn.at.file !== callee.fn.at.file || !interpreter.entered.has(fn);
  const namesEntryPoint = (fn: IrFunction): boolean =>
    names.some((name) => name !== 'constructor' && fn.names.has(name));

  // The instance's prototype is that of its own class, so the base classes start one further up.
  for (const base of objectsInChainOf(withImports, instance?.prototype).slice(1)) {
    const methods = [...base.fields.values()].flatMap(functionsIn).concat(inheritedArrows);
    const caller = methods.find((fn) => isImportedOrNotExecuted(fn) && namesEntryPoint(fn));
    if (caller) return caller;
  }
  return undefined;
}

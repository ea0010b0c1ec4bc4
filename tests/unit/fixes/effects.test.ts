import { expect, it } from 'vitest';
import { analyse } from '../../../src/analysis/index.ts';
import type { FixContext } from '../../../src/fixes/candidate.ts';
import { effectsOf, type Effect } from '../../../src/fixes/effects.ts';
import { AST_NODE_TYPES as T } from '../../../src/support/syntax/estree.ts';
import { nodesIn } from '../../../src/support/syntax/walk.ts';
import { kafkajs } from '../../harness/client-preludes.ts';
import { sourceOf } from '../../harness/source-of.ts';

/** The effects of some statements inside a transaction. */
function effectsIn(code: string): Effect[] {
  const sourceCode = sourceOf(
    kafkajs(`
    import * as Sentry from '@sentry/node';
    import pino from 'pino';
    import { Alarm, audit, logger, metrics } from './elsewhere.js';
    const log = pino();
    let total = 0;
    const describe = (value) => String(value);
    const remember = () => { total += 1; };
    export async function publish(order) {
      const tx = await producer.transaction();
      let count = 0;
      tested: { ${code} }
      await tx.commit();
    }`),
  );
  const tested = nodesIn(sourceCode, sourceCode.ast).find(({ type }) => type === T.LabeledStatement);
  if (!tested) throw new Error('The program has no label');
  const context: Partial<FixContext> = {
    sourceCode,
    analysis: analyse(sourceCode),
    parse: sourceOf,
    mayGuess: () => true,
  };
  return [...effectsOf(context as FixContext, tested)].sort();
}

it.each<[string, Effect[]]>([
  ['const limit = Math.min(count, 3);', []],
  ['describe(order);', []],
  ['const later = () => audit(order);', []],
  ['await tx.send(order);', ['send']],
  ['await tx.abort().catch(console.warn);', ['abort', 'log']],
  ['console.warn(order);', ['log']],
  ['log.warn(order);', ['log']],
  ['await new Promise((resolve) => setTimeout(resolve, 10));', ['sleep']],
  ['count += 1;', ['assign']],
  ['order.state = 1;', ['write']],
  ['remember();', ['write']],
  ['process.exit(1);', ['exit']],
  ['audit(order);', ['unknown']],
  ['new Alarm(order);', ['unknown']],
  ['audit`${order}`;', ['unknown']],
  ['await order.ready;', ['unknown']],
  ['using lock = order;', ['unknown']],
  ['console.warn(order.next());', ['log', 'unknown']],
  ['logger.warn(order);', ['record']],
  ["metrics.increment('orders');", ['record']],
  ['Sentry.captureException(order);', ['record']],
])('%s has the effects %j', (code, effects) => {
  expect(effectsIn(code)).toEqual(effects);
});

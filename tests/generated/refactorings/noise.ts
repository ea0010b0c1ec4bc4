/* Additions that have nothing to do with Kafka, and so must not change a program's findings. */
import { AST_NODE_TYPES as T } from '@typescript-eslint/utils';
import type { Refactoring } from './rewriter.ts';

/** Starts each `catch` with a statement. `NAME` stands for a new name in it and in its declaration. */
const inHandlers =
  (declaration: string, statement: string): Refactoring =>
  (node, file) => {
    if (node.type !== T.BlockStatement || node.parent.type !== T.CatchClause) return undefined;
    const name = file.fresh('noise');
    file.declare(declaration.replaceAll('NAME', name));
    return `{ ${statement.replaceAll('NAME', name)}\n${file.all(node.body)} }`;
  };

const PRINT = "process.on('SIGUSR2', () => console.info(NAME));";

export const NOISE: Record<string, Refactoring> = {
  loggedEvent: inHandlers(
    "const NAME = new (require('node:events').EventEmitter)(); NAME.on('caught', console.debug);",
    "NAME.emit('caught');",
  ),
  closedFile: inHandlers("const NAME = require('node:fs').createWriteStream('trace.log');", 'NAME.close();'),
  tally: inHandlers(`const NAME = new Map(); ${PRINT}`, "NAME.set('caught', (NAME.get('caught') ?? 0) + 1);"),
  loggedField: inHandlers(`const NAME = { last: '' }; ${PRINT}`, "NAME.last = 'caught';"),
  optionalLog: inHandlers('', "if (process.env.VERBOSE) console.debug('caught');"),
  sampledLog: inHandlers('', "if (Math.random() < 0.1) console.debug('caught');"),
  passThrough(node, file) {
    const isHandler =
      node.type === T.ArrowFunctionExpression &&
      node.parent.type === T.Property &&
      /^each(?:Message|Batch)$/.test(file.source.getText(node.parent.key));
    return isHandler ? `((handler) => (...args) => handler(...args))(${file.within(node)})` : undefined;
  },
};

import { sideTable } from '../../support/side-table.ts';
import type { Interpreter } from './interpreter.ts';

/**
 * Declares a table that one run fills as it goes. All paths and entry points of the run share it, so it is
 * neither forked nor joined. What holds for only one path belongs in `State`.
 */
export const runState = <Table>(create: () => Table): ((run: Interpreter) => Table) => sideTable(create);

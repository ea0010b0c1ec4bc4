// Gives a row another category, and prints the rules that then report on each program of its arguments. It
// needs a process of its own, because the tables of errors are built once.
import { rowOf, type RowId } from '../../../src/taxonomy/index.ts';
import { lint } from '../../harness/lint.ts';

const [row, category, ...programs] = process.argv.slice(2);
Object.assign(rowOf(row as RowId), { after: { producerApi: category, transactionApi: category } });
console.log(JSON.stringify(programs.map((code) => lint(code, 'orders.js').map(({ rule }) => rule))));

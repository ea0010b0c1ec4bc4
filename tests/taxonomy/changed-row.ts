// Makes TimeoutException application-recoverable, and prints the rules that then report on each program of its arguments. It needs a
// process of its own, because the tables of errors are built once.
import { rowOf } from '../../src/taxonomy/index.js';
import { lint } from '../lint.js';

const category = 'application-recoverable';
Object.assign(rowOf('TimeoutException'), { after: { producerApi: category, transactionApi: category } });
console.log(
  JSON.stringify(process.argv.slice(2).map((code) => lint(code, 'orders.js').map(({ rule }) => rule))),
);

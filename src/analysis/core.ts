/*
 * The parts of the analysis that parse and execute code. The build makes this a file of its own; see
 * load-core.ts.
 */
export { reportedUnder } from './results/findings/precedence.js';

export { mayUse, reachOf } from './selection/reach.js';
export { hasClientType, mayOperateOnImport } from './selection/receivers.js';
export { subjectOf } from './selection/subject.js';
export { mayUseRecipient } from './selection/injection/recipients.js';
export { checkedTypesOf } from './project/type-checker.js';
export { analyseSource } from './analyse.js';
export { hazardOfUntraced } from './results/callers/demand.js';
export { wiringFilesOf } from './selection/injection/wiring-files.js';
export {
  injectorsOf,
  isHarmlessCaller,
  publishersIn,
  reachesKafkaTransaction,
} from './results/runs/contracts.js';
export { stepsOfSearches, wiringOf } from './results/runs/wiring-runs.js';
export { explainSource } from './results/explain/explain.js';
export { looksLikeOtherProduct } from './name-guesses/clients.js';
export { summaryOf } from './results/notes/importers.js';
export { keptProducersIn } from './results/notes/kept-producers.js';
export { unreachedCallsIn } from './results/notes/unreached-calls.js';
export { isOfOwnTransaction } from './results/notes/unchecked-causes.js';
export { uncheckedTransactionsIn, untracedIn } from './results/notes/unchecked-transactions.js';

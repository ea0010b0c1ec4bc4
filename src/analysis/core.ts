/*
 * The parts of the analysis that parse and execute code. The build makes this a file of its own; see
 * load-core.ts.
 */
export { reportedUnder } from './results/findings/precedence.ts';

export { mayUse, reachOf } from './selection/reach.ts';
export { hasClientType, mayOperateOnImport } from './selection/receivers.ts';
export { subjectOf } from './selection/subject.ts';
export { mayUseRecipient } from './selection/injection/recipients.ts';
export { checkedTypesOf } from './project/type-checker.ts';
export { analyseSource } from './analyse.ts';
export { hazardOfUntraced } from './results/callers/demand.ts';
export { wiringFilesOf } from './selection/injection/wiring-files.ts';
export {
  injectorsOf,
  isHarmlessCaller,
  publishersIn,
  reachesKafkaTransaction,
} from './results/runs/contracts.ts';
export { stepsOfSearches, wiringOf } from './results/runs/wiring-runs.ts';
export { explainSource } from './results/explain/explain.ts';
export { looksLikeOtherProduct } from './name-guesses/clients.ts';
export { summaryOf } from './results/notes/importers.ts';
export { keptProducersIn } from './results/notes/kept-producers.ts';
export { unreachedCallsIn } from './results/notes/unreached-calls.ts';
export { isOfOwnTransaction } from './results/notes/unchecked-causes.ts';
export { uncheckedTransactionsIn, untracedIn } from './results/notes/unchecked-transactions.ts';

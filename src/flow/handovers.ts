import type { TSESTree } from '@typescript-eslint/utils';
import { profileOf } from '../clients/index.js';
import { kinOf } from '../model/factories.js';
import type { TransactionFact } from './state.js';

/**
 * Transactions that one call from outside begins for a later one to commit: where operations sit on the producer, a pipeline may
 * always have one open. Whether it is so shows when all entries have been executed.
 */
export class Handovers {
  /** The producers on which some entry commits a transaction that it has not begun. */
  readonly #takers = new Set<string>();
  /** Where transactions begin that the same entry commits on some way: on its other ways they are forgotten. */
  readonly #own = new Set<TSESTree.Node | undefined>();
  /** What is left open, by where that is reported; undefined once a way has left it in no state to be committed. */
  readonly #left = new Map<TSESTree.Node, TransactionFact | undefined>();

  /**
   * Notes that a transaction is committed.
   *
   * @param isByLaterCall - A timer or an emitter has called what commits, since the transaction was begun.
   */
  committed({ client, producer, begun }: TransactionFact, isByLaterCall: boolean): void {
    if (begun && !isByLaterCall) this.#own.add(begun);
    else if (profileOf(client).behaviour.operationsOn === 'producer') this.#takers.add(kinOf(producer));
  }

  /**
   * Notes that a transaction is left open.
   *
   * @param sound - The transaction, where the entry returns and nothing has gone wrong in it.
   */
  left(site: TSESTree.Node, sound: TransactionFact | undefined): void {
    if (!sound || !this.#left.has(site)) this.#left.set(site, sound);
  }

  /** Whether what is left open at a place is always left for a later call to commit. */
  has(site: TSESTree.Node): boolean {
    const fact = this.#left.get(site);
    return fact !== undefined && !this.#own.has(fact.begun) && this.#takers.has(kinOf(fact.producer));
  }
}

import { AsyncLocalStorage } from 'node:async_hooks';

const used = new Set<AsyncLocalStorage<unknown>>();

/**
 * An AsyncLocalStorage that ends with the run: each one that is left in use has its price at every promise of
 * the process.
 */
export class RunStorage<Store> extends AsyncLocalStorage<Store> {
  override run<Result, Args extends unknown[]>(
    store: Store,
    act: (...args: Args) => Result,
    ...args: Args
  ): Result {
    used.add(this);
    return super.run(store, act, ...args);
  }

  override enterWith(store: Store): void {
    used.add(this);
    super.enterWith(store);
  }
}

/** Disables the storages that a run has used. */
export function endStorages(): void {
  for (const storage of used) storage.disable();
  used.clear();
}

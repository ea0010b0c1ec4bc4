export interface Row {
  readonly id: number;
  readonly topic: string;
  readonly key?: string | null;
  readonly value: string | undefined;
}

/** The export of the outbox recipe. */
export type Relay = (outbox: OutboxTable) => Promise<void>;

/** A table in memory for the outbox recipe. A row's id is the index of its value. */
export class OutboxTable {
  /** The pending rows. */
  rows: Row[];
  readonly idsSetAside: number[] = [];

  private readonly maxBatchSize: number;

  constructor(topic: string, values: readonly Row['value'][], maxBatchSize = Infinity) {
    this.maxBatchSize = maxBatchSize;
    this.rows = values.map((value, id) => ({ id, topic, value }));
  }

  withKeys(keys: readonly (string | null)[]): this {
    this.rows = this.rows.map((row) => ({ ...row, key: keys[row.id] ?? null }));
    return this;
  }

  pending(limit: number): Promise<Row[]> {
    return Promise.resolve(this.rows.slice(0, Math.min(limit, this.maxBatchSize)));
  }

  markSent(rows: readonly Row[]): Promise<void> {
    this.rows = this.rows.filter((row) => !rows.includes(row));
    return Promise.resolve();
  }

  setAside({ id }: Row): Promise<void> {
    this.rows = this.rows.filter((row) => row.id !== id);
    this.idsSetAside.push(id);
    return Promise.resolve();
  }
}

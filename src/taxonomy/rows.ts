/* All errors of the taxonomy. They are defined in kip-rows.ts and unlisted-rows.ts. */
import type { Category } from './categories.ts';
import type { BaseException } from './hierarchy.ts';
import { KIP_ROWS } from './kip-rows.ts';
import type { Api, Operation } from './operations.ts';
import type { PerApi, RowDefinition } from './row-definition.ts';
import { UNLISTED_ROWS } from './unlisted-rows.ts';

/** The name of a row: the simple name of its Java exception. */
export type RowId = (typeof KIP_ROWS)[number]['id'] | (typeof UNLISTED_ROWS)[number]['id'];

/** One error of the taxonomy. */
export interface Row {
  readonly id: RowId;
  /** Its name and code in Kafka's protocol; null for errors that no broker sends. */
  readonly protocolName: string | null;
  readonly protocolCode: number | null;
  /** The Java superclass; null at the top of the modelled hierarchy. */
  readonly extends: RowId | BaseException | null;
  /**
   * How clients treated it before KIP-1050, in short; null where the API does not raise it or the KIP says
   * nothing.
   */
  readonly before: Readonly<Record<Api, string | null>>;
  /** Its category since KIP-1050; null where the API does not raise it. */
  readonly after: Readonly<Record<Api, Category | null>>;
  /** The operations that can raise it. */
  readonly raisedBy: readonly Operation[];
  /** Whether KIP-1050 lists it. */
  readonly inKip: boolean;
  readonly comment: string | null;
  readonly source: string;
}

function cellsOf<Value extends string>(cells: PerApi<Value> | null): Readonly<Record<Api, Value | null>> {
  return typeof cells === 'string' || cells === null ? { producerApi: cells, transactionApi: cells } : cells;
}

function sourceOf({ category, protocol }: RowDefinition, inKip: boolean): string {
  if (inKip) {
    return 'KIP-1050';
  }
  const list = protocol ? 'Kafka protocol error table' : "Apache Kafka's Java client";
  return category === 'application-recoverable'
    ? `${list}; KIP-1050 default for unknown errors`
    : `${list}; category of its superclass in KIP-1050`;
}

const rowFrom = (definition: RowDefinition & Pick<Row, 'id' | 'extends'>, inKip: boolean): Row => ({
  id: definition.id,
  protocolName: definition.protocol?.name ?? null,
  protocolCode: definition.protocol?.code ?? null,
  extends: definition.extends,
  before: cellsOf(definition.beforeKip ?? null),
  after: cellsOf(definition.category),
  raisedBy: definition.raisedBy,
  inKip,
  comment: definition.comment ?? null,
  source: sourceOf(definition, inKip),
});

export const ROWS: readonly Row[] = [
  ...KIP_ROWS.map((definition) => rowFrom(definition, true)),
  ...UNLISTED_ROWS.map((definition) => rowFrom(definition, false)),
];

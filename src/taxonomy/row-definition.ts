/* How a row is written in kip-rows.ts and unlisted-rows.ts. */
import type { Category } from './categories.ts';
import type { Api, Operation } from './operations.ts';

/** One value for both columns of KIP-1050's table, or one for each. Null stands for an empty cell. */
export type PerApi<Value extends string> = Value | Readonly<Record<Api, Value | null>>;

export interface RowDefinition {
  /** The simple name of the Java exception: the row's name everywhere. */
  readonly id: string;
  /** The Java superclass; null at the top of the modelled hierarchy. */
  readonly extends: string | null;
  /** Its name and code in Kafka's protocol, if a broker sends it. */
  readonly protocol?: { readonly name: string; readonly code: number };
  readonly category: PerApi<Category>;
  /**
   * The operations whose requests can raise it. `begin` is listed with `init`, and for errors of Metadata,
   * because kafkajs and Platformatic initialise in begin, and kafkajs refreshes its metadata there.
   */
  readonly raisedBy: readonly Operation[];
  /** How the Java client treated it before KIP-1050, if the KIP says so. */
  readonly beforeKip?: PerApi<string>;
  readonly comment?: string;
}

/** The operations that send a request to a broker. */
export const ANY_REQUEST = ['init', 'begin', 'send', 'sendOffsets', 'commit', 'abort'] as const;
